"""``everyday``: times the everyday commands, their comments and the main pages on trackers of several sizes."""
