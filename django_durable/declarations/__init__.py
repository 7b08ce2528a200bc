"""What the decorators declare, and how a process finds the project's declarations."""
