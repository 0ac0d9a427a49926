"""Relates a new plan to earlier work: the items that it names, and the unmerged work that it will wait for."""
