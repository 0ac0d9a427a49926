"""Defines what a decision reads and returns: texts, names, keys of the state, and the frozen ``Situation``.
It is pure.
"""
