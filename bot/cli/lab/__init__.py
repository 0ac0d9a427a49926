"""The commands that try ecos without GitHub."""
