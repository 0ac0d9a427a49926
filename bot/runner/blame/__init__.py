"""Decides what is to blame for a failed attempt, by trying the same thing without the issue's work.

``failure_judge.py`` has the decision.
"""
