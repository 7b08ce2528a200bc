"""A shop with tenants and monitoring, which `test_production.py` deploys."""
