"""Suggests where an item belongs: its likely plan, and its most similar items.

``watcher.py`` holds each new item against the open plans, with ``ranking.py``, and the roll-ups show what it finds.
``/ecos related`` and the dashboard ask for one item. ``plan_search.py`` searches from a plan to its work, for drafts.
"""
