"""``ecos scan``: reads repositories with a token and shows their plans. It never writes on GitHub."""
