"""Run these tests with `manage.py test shop`."""
