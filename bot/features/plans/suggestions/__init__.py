"""Suggests where an issue belongs: its most similar items and its likely master issue.

``/ecos related`` and the dashboard show the suggestions. In the dashboard a person can link or reject a pair,
and only that answer is in the log. ``plan_search.py`` searches the other way, from a plan to its work, for drafts.
"""
