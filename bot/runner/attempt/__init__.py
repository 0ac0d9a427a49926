"""Runs one attempt at an issue, from its claim to its push. ``executor.py`` has the stages."""
