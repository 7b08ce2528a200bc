"""Long seeded runs under load, while workers and the server are disrupted."""
