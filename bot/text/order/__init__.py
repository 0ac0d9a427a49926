"""Reads the order that a plan gives its own work. ``reader`` is the way in; docs/plans.md has examples.

``sections`` finds the plan's phases and entries, and ``names`` what the text calls them. ``arrows``, ``mermaid``,
``drawings``, ``wording`` and ``sequences`` each read one way to state an order. Numbering alone is no order.
"""
