"""Tells people of a proposal that the log has lost, as in a restore from a backup."""
