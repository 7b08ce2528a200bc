-- Whether nothing needs the finished run `w` any more.
NOT {{must_stay}} AND ({{keepers}} LIMIT 1) IS NULL
