"""Looks at base branches in scratch checkouts: searches them, or tries a script or a copy."""
