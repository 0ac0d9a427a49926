"""GitHub's own relations between issues: sub-issues, and what an issue is blocked by.

Relations that people make there become links (``observed``). Links that people state in words are made there too
(``due``, ``wanted``); ecos removes only those that it made. The core stores a relation's state with its link.
"""
