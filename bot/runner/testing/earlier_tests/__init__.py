"""Finds out whether a commit has weakened the tests, by running the earlier ones on its code."""
