"""Keeps the "blocked" label on every item that something blocks, if the policy names such a label."""
