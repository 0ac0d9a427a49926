"""Moves the pins of a pull request: in a trial before its libraries are merged, and for good afterwards."""
