"""Turns the environment and the policy file into frozen settings, or raises an error that says what to fix.

Only ``app`` and ``cli`` use this package. It never opens a connection or starts anything.
"""
