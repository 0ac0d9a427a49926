"""Watches the default branch after each merge, and holds what depends on that merge meanwhile."""
