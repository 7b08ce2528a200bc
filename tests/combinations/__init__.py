"""Every feature under every event, on real workers. See "The table of features and events" in the docs."""
