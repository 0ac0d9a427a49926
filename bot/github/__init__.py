"""Reads from GitHub and writes to it.

This package knows URLs and status codes. It never decides what should be said or done.
"""
