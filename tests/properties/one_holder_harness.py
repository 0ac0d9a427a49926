"""The agents, pauses and error type of the property that an issue has only one holder."""

AGENTS = ("ada", "bob", "toms")
GAPS = (0, 0, 0, 3, 8, 100, 300)


class ModelMismatch(AssertionError):
    """No state of the reference model explains what was observed."""
