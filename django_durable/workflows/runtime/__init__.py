"""The state and the threads in which a body executes."""
