"""Optional apps and backends. The rest of the package never imports them."""
