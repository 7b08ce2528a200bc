"""Converts arguments, results and errors to text for the database, and back, without loss."""
