"""Manages a group, with either engine: its membership, which replica writes on GitHub, and upgrades."""
