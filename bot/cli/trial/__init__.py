"""``ecos doctor --trial``: plays the tutorial in two new repositories on GitHub. ``command.py`` runs the steps."""
