"""Finds what people have done on GitHub that a merge must mind, such as a later objection."""
