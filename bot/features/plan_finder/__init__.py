"""Finds the files in which repositories keep plans, for ``ecos scan`` and the dashboard.

It reads only their paths, at one request for each repository that was pushed to. ``bot/text/plan/paths.py`` says which
paths are plans.
"""
