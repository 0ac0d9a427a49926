"""Folds a reply once newer replies in its thread answer all of its questions again.

``replies`` finds these in the log, and ``write`` hides them on GitHub as outdated. Their text is not written again.
"""
