"""The writes on GitHub, a file for each kind. Each has its effect once, however often it is tried."""
