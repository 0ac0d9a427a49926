"""Determines which relation a sentence, label or table states for the items that it mentions."""
