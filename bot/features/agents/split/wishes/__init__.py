"""Brings a wish for a plan to the planner, and from there to the issues concerned or into a proposal."""
