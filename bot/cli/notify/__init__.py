"""Sends the user a message when it is their turn, for ``ecos up --notify``."""
