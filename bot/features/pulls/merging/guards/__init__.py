"""Decides what stops or delays each pull request of a merge. Begin with ``judge.py``."""
