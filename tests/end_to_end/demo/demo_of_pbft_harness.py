"""Helpers that ``test_demo_of_pbft.py`` shares with other tests."""

FIELDS = {"replicas", "lied", "views", "agree", "equal"}
