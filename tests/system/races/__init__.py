"""Two connections race each other, with each order of their statements forced."""
