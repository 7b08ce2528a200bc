-- Whether `s` is the retry record of a step whose next attempt is not due yet.
{{is_open_retry}}
    AND substring(s.output FROM '"until": ?([0-9]+[.]?[0-9]*)')::numeric > extract(epoch FROM statement_timestamp())
