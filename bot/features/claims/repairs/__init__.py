"""Brings failed checks and reviews of an agent's pull request back to an agent."""
