"""Tracks which issues can start and who works on each, so that no work is done twice or forgotten.

``bot/work`` says what is ready. ``rules`` decides who may claim, release and finish, both for ``commands`` in
comments and for the calls of agents (``tools/``). ``activity`` reads signs of life and assignments from
webhooks, and ``expiry`` ends claims. ``writes`` shows claims on GitHub, and ``discoveries/`` opens the issues
that agents discover. ``teams/`` decides to whom ready issues are offered.
"""
