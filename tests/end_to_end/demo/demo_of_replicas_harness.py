"""Helpers that ``test_demo_of_replicas.py`` shares with other tests."""

FIELDS = {"replicas", "kills", "agree"}
