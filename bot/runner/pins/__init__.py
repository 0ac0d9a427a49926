"""Tests a pull request without its stand-ins once their work is merged, and moves its pins if it needs that.

No agent takes part. ``watcher.py`` says when a job is tried, ``job.py`` does it, and ``moving.py`` builds the commit.
"""
