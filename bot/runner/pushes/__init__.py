"""Finds out who has pushed the commits that a run would have."""
