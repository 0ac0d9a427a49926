"""Drops one issue: closes it as not planned, and has its work taken out of its pull request."""
