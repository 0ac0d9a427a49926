"""Undo: people revert ecos's last act in a thread, within a day.

Each feature lists its own acts from the state, and reverts them (``reversals``). This feature only picks the act.
"""
