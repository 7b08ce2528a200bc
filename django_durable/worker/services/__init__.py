"""The background services of a worker, and the threads that run them."""
