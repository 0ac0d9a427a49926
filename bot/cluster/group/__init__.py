"""Group management, with either engine: membership, which replica writes on GitHub, and upgrades."""
