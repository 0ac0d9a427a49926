"""Repeats an approved script or copy each day or week.

An *order* is what is repeated, and a *occurrence* is one repetition. The approved split is the first occurrence.
"""
