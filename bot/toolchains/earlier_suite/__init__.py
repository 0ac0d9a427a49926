"""Tells tests from code with all rows of the table. ``selection.py`` says how to put the earlier tests on new code."""
