"""Builds the commit that moves the pins of a pull request, and reports on it."""
