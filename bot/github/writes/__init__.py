"""The writes on GitHub, a file for each kind. All are idempotent."""
