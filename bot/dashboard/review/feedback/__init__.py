"""Collects a reviewer's feedback, sends it to the agents, and shows the comments from GitHub beside it."""
