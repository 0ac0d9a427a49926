"""Tests commits, and holds each run against the same run on the base.

``comparison.py`` has the rule, and ``judging.py`` makes the runs that it needs.
"""
