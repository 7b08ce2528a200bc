"""Tools for inspecting runs: searching for them, reading their history and replaying them as a dry run."""
