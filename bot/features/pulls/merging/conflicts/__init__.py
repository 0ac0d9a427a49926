"""Finds and words the conflicts that the pull requests of one request have with each other."""
