"""Features that only some seeds use. Each module has the steps, commands and invariants of one family."""
