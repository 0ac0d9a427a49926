"""Keeps the results of CI, finds out why a check failed, and runs checks again.

``state/feature_tables/runs.py`` says what follows from that.
"""
