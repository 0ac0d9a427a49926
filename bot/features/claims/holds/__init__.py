"""An agent gives an issue back with what it waits for: a blocker, an answer, or a decision to drop it."""
