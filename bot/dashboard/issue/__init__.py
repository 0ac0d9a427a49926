"""What ecos knows about one issue: its description, labels, links and similar items, and the forms that link it."""
