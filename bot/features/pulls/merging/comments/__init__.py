"""Finds the comments of people with rights that no agent has got, for the review and the list of a merge."""
