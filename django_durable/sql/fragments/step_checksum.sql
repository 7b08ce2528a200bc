-- A number that changes whenever the checkpoint `s` is written, by whichever statement.
hashtidextended(s.ctid, s.xmin::text::bigint)
