"""What the core says in threads, and what a text may name for its readers. Pure. The words are in templates."""
