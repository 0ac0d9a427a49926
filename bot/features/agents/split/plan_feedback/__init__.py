"""Brings feedback for a plan to the planner, and from there to the issues concerned or into a draft."""
