"""Reverts merged work: `ecos revert`.

A revert is an ordinary shared plan with one issue in each repository, which the script ``REVERT_PROFILE`` does.
``listing.py`` finds what it takes, ``rules.py`` opens the plan, and in the end drops the work's issues.
"""
