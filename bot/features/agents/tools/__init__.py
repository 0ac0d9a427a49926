"""Handles the agents' tools for claims, and the command `ecos agent`.

These handlers do IO, so the rules do not import them.
"""
