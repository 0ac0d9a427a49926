"""Repeats an approved script or copy each day or week.

An *order* is what is repeated, and a *round* is one repetition. The approved split is the first round.
"""
