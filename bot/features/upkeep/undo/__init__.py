"""Lets people revert ecos's latest act in a thread, within a day.

Each feature lists its own acts from the state and reverts them (see ``undo_handlers``). This feature only chooses
the act.
"""
