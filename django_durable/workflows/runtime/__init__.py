"""Runtime support for workflow functions: their context, their driver, their threads and their checks."""
