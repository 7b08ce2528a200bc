"""A project that workers of earlier releases can load too, so it uses only their public names."""
