"""Tests that need real servers and libraries, which the extra `stack` installs."""
