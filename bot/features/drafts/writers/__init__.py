"""Makes the text of a draft, for each purpose."""
