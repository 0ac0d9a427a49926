"""The log on disk, and the interface through which replicas agree on what is appended to it."""
