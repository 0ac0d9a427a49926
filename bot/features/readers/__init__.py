"""Learns who can read each private repository of a personal account. ``state/visibility.py`` says what follows."""
