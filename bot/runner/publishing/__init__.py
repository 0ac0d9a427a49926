"""Presents pushed work to people: commit messages, pull requests, their descriptions and reports."""
