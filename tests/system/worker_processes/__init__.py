"""Workers in processes of their own, under signals, `kill -9`, outages and restarts."""
