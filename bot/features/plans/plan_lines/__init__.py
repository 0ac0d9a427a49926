"""Edits a plan's own lines: `/ecos docs --lines` proposes edits, and `--tick` ticks boxes without asking.

``proposal.py`` finds the edits, ``diff.py`` shows, reads and applies them, ``rules.py`` decides, and
``write.py`` writes. ``worker.py`` notices finished work, and has the new description read.
"""
