"""The durable calls other than steps."""
