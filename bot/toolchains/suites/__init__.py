"""The parts with which a row describes its tests. ``conventions.py`` defines that description."""
