"""Manages a group, with either engine: its membership, and which replica writes on GitHub."""
