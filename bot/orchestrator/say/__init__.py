"""The core's replies in threads, and which items a text may name for its readers. Pure. The words are in templates."""
