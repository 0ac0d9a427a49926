"""Answers the terminal and the dashboard about plans in files. It asks GitHub, and waits for the log."""
