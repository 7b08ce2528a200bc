-- The first exception type in a stored error.
substring(w.error FROM '"type": ?"([^"]*)"')
