-- Stop listening on all channels.
--   indexes    none
--   locks      nothing
--   returns    nothing
UNLISTEN *
