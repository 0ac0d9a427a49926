"""The handler of ``operations.py``."""
