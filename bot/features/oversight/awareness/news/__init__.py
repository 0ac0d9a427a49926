"""Tells people when it is their turn: what is news, for ``--notify`` too, and the comments that mention them."""
