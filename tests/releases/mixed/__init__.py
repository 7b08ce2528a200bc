"""A project that workers of the previous release can load too, so it uses only their public names."""
