"""Renders what an agent is told at the start of an attempt."""
