"""The rules that decide which queued run is next: limits, priority and fairness. They need no database."""
