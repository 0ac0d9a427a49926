"""Gives a checkout the other repositories that its code needs: siblings, unmerged libraries and private dependencies.

Start with ``surroundings.py``.
"""
