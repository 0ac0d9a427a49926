"""The command language: which commands people can write, and how they are parsed.

A command is a value that has a ``CommandSpec`` in the catalogue; what it does is decided elsewhere. Mistakes
are values too. Nothing here depends on who writes, or on whether an item that is named exists.
"""
