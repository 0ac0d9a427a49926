"""Helpers that ``test_one_holder.py`` shares with other tests."""

AGENTS = ("ada", "bob", "toms")
GAPS = (0, 0, 0, 3, 8, 100, 300)


class ModelMismatch(AssertionError):
    """No state of the reference model explains what was observed."""
