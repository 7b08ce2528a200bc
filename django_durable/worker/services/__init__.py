"""The background jobs of a worker, and the threads that run them."""
