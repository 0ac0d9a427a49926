"""Finds what an agent has changed, and what the commit of its work lacks."""
