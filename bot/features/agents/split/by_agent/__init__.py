"""Lets the agent of a profile plan a split, with the instructions and the verification of the crew."""
