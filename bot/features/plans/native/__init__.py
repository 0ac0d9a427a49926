"""Keeps links in step with GitHub's own relations between issues: sub-issues, and what an issue is blocked by.

Relations that people make on GitHub become links. Links that people state in words are mirrored as relations
on GitHub, and ecos removes only the relations that it made. The core stores a relation's state with its link.
"""
