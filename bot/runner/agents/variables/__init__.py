"""Decides which of the user's environment variables each program gets. ``rule.py`` has the rule."""
