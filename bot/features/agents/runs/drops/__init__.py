"""Drops an issue or a whole plan: closes it as not planned, and has its work taken out or its pull requests closed."""
