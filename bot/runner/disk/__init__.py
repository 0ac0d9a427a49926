"""Keeps the runner's folder from filling the disk."""
