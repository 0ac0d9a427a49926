"""Says where an issue belongs: its most similar items and its likely master issue.

``/ecos related`` and the dashboard show them. There a person can link or reject a pair; only that is in the log.
"""
