"""Code that projects may have copied from the manuals of earlier releases, so it has to keep working."""
