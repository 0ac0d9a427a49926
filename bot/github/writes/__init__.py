"""Performs ecos's writes on GitHub, with one file for each kind of write. All writes are idempotent."""
