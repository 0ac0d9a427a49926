"""Defines the types of everything that is written to the log, without any logic that decides what is written.

Old entries must stay readable: a field is added with a default or through an upcaster, and is never renamed
in place. This package uses no IO, no clock and no random numbers, and its entries contain no raw text of
people (see ``text.py``).
"""
