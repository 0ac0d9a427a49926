"""Hands an agent's pull request back to an agent when its checks fail or a review asks for changes."""
