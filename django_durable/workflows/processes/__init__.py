"""Executes isolated steps and tasks in processes of their own."""
