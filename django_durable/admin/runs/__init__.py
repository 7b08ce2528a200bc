"""The admin for runs."""
