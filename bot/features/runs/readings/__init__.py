"""Counts readings against the limits of their profiles. In a reading, an agent only returns one file."""
