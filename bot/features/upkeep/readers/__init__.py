"""Learns who can read each private repository of a personal account.

``state/visibility.py`` uses the readers to decide which repositories may be named where.
"""
