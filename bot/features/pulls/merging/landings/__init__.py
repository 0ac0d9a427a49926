"""Finds the commit on which a merge has landed, and what it has done to the base branch."""
