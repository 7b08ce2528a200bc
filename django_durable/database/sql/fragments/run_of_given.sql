-- Select the run of the row `given` if its claim token matches.
{{run_by_id given.id}} AND w.claim_token = given.token
