"""Accepts or rejects the links that the dashboard suggests.

Both need the same rights as ``/ecos link``. The suggestions themselves are not in the log.
"""
