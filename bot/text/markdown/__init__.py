"""Parses GitHub Flavored Markdown into the lines that a reader sees."""
