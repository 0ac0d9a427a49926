"""Reminds of the pins that a merge has kept, until they have moved on the default branch."""
