"""Merges pull requests in order: a person asks once, and ecos merges the commits that the person could see.

``listing`` says what a request would take. ``tools/`` and ``commands`` make the request. ``worker`` does the
waiting, ``verdict`` reads GitHub to say what is next for one pull request, and ``write`` merges it.
"""
