"""Decides whose failure an attempt is, by trying the same thing without the issue. ``owner.py`` has the decision."""
