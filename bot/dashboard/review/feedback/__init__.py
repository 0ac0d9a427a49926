"""Collects a reviewer's remarks, sends them to the agents, and shows the comments from GitHub beside them."""
