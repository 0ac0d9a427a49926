"""Parses what people wrote, as GitHub shows it: the visible lines, the mentions of items, and the links that
they state.

All functions are pure and bounded: no text, however hostile, takes unbounded time or raises an error. Offsets
count code points of the raw text, so that ``source[start:end]`` is exactly what was written. This package
never resolves names: other code knows whether ``web`` is a repository, and who owns it.
"""
