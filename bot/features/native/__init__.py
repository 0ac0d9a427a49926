"""GitHub's own relations between issues: sub-issues, and what an issue is blocked by.

Relations that people make there become links (``heard``). Links that people state in words are made there too (``due``,
``wanted``); ecos removes only what it made itself. What is known of a relation is part of its link, in the core.
"""
