"""Asks GitHub which checks a commit has, and which it should have."""
