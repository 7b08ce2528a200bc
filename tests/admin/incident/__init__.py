"""A shop in the middle of an incident, executed by real workers, for browser tests and screenshots."""
