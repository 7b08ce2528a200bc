"""Gives each attempt of a step the current rows of its model instances."""
