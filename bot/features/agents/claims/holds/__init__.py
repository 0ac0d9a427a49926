"""Lets an agent give an issue back and say what it waits for: a blocker, an answer, or a decision to drop it."""
