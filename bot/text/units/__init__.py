"""Divides a plan into the units that its author meant: tasks, stories, phases, or the whole text. Pure."""
