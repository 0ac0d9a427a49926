"""Notices that an agent's gateway to its model is down, and lets the agent go on when it is back."""
