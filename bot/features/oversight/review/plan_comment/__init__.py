"""Opens the roll-up of a plan for agents with its stage, whose turn it is, and its review."""
