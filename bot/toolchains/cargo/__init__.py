"""The row of cargo, and the readers of its files."""
