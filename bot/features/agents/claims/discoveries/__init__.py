"""Opens and links the issues that agents discover, and recognises them after a restore."""
