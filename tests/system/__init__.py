"""Tests of the whole system. The docstring of each folder says what sets it apart."""
