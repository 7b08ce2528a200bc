"""The Django app that provides models and workflows for the tests."""
