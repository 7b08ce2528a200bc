"""Optional apps. The rest of the package never imports them."""
