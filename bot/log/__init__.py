"""Stores the log on disk, and defines the interface through which replicas agree on what is appended to it."""
