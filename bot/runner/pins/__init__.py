"""Tests a pull request without its stand-ins once their work is merged, and moves its pins if it needs that.

No agent takes part. ``job.py`` does one such chore, and ``moving.py`` builds the commit.
"""
