"""Lets the planner of a split list, search and read code, and controls where that code may be quoted."""
