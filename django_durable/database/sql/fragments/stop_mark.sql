-- The error of run `w` from its mark on, or '' if it has none. See runs/stops.py.
split_part(w.error, '"beside":{"stopped":', 2)
