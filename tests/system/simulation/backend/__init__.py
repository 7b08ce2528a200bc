"""The Django database backend of the simulation."""
