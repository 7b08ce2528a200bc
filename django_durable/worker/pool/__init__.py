"""The slots, threads and event loop that execute a worker's runs."""
