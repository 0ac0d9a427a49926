"""Reads the order that a plan gives its own work.

``reader`` is the entry point, and docs/reference/plans.md has examples.
``sections`` finds the plan's phases and entries, and ``names`` finds what the text calls them. ``arrows``,
``mermaid``, ``drawings``, ``dependency_phrases`` and ``sequences`` each read one way to state an order.
Numbering alone states no order.
"""
