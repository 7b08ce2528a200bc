"""Which waiting run is next: limits, priority and fairness as pure rules, without a database."""
