"""Moves the pins of a pull request: in a test install before its libraries are merged, and for good afterwards."""
