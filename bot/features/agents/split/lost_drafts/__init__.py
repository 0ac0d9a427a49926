"""Tells people of a draft that the log has lost, as in a restore from a backup."""
