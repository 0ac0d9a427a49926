"""Awareness: silences the rules of ``bot/insight``, and writes a weekly digest of their signals where it is wished."""
