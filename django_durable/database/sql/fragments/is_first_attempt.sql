-- Whether the retry record `s` only says that its step has begun. See runs/history.py.
(s.attempts = 0 AND strpos(s.output, '"is_first_attempt": true') > 0)
