"""Holds a changed file against its earlier version: its syntax, its encoding and its links. No command runs.

``bot/runner/testing/changed_files.py`` reads the files, and calls the parsers in a process that has limits.
"""
