"""The command ``ecos init``, which scans an owner's repositories, writes a policy for them, and says how to start."""
