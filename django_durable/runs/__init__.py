"""The operations that change stored runs, such as enqueueing, cancelling, retrying and saving results."""
