"""Moves the pins of a pull request: in a rehearsal before its libraries are merged, and for good afterwards."""
