"""The handlers of the preflight's operations."""
