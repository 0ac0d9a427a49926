"""Renders the core's replies in threads, and decides which items a text may name for its readers.

The modules are pure. The words of the replies are in templates.
"""
