"""Starts and measures processes, puts load on them, and reports."""
