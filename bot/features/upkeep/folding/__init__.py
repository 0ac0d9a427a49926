"""Collapses a reply of ecos once newer replies in its thread answer all of its questions again.

``replies`` finds such replies in the log, and ``write`` hides them on GitHub as outdated. Their text is not
written again.
"""
