"""The code that the planner of a split may list, search and read, and where it may be quoted."""
