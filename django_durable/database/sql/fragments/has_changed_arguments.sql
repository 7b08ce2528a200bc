-- Whether the error of run `w` says that it has stopped at changed arguments.
strpos({{stop_mark}}, ',"record":[') > 0
