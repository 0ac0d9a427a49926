"""Reads repositories and commits from GitHub for a merge, and sends its writes."""
