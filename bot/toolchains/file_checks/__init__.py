"""Holds a changed file against its earlier version: its syntax, its encoding and its links. No command runs.

The base shows how the repository writes its files: ``link_conventions.py`` and ``dialects.py`` learn from it.
``bot/runner/testing/changed_files.py`` reads the files, and calls the parsers in a process that has limits.
"""
