"""Undo: people take back what ecos did last in a thread, for a day.

What ecos did is known from the state: each feature lists its own acts there, and takes them back (``reversals``). This
one only chooses among them.
"""
