"""Merges pull requests in order: a person asks once, and ecos merges the commits that the person could see.

``listing`` says what a request would take, and ``tools/`` and ``commands`` make it. ``judge`` says what holds each
pull request, from the facts that ``stored_facts`` and ``fact_reader`` gather. ``prediction`` has that answer for the
views, ``worker`` does the waiting, and ``write`` merges.
"""
