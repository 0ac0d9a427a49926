"""Gives a checkout the other repositories that its code needs: siblings, stand-ins and private dependencies.

Start with ``surroundings.py``.
"""
