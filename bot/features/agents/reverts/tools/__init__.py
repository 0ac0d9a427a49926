"""Answers the terminal about reverts."""
