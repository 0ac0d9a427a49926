"""Prints values, Markdown, tables and logs on the terminal, with secrets removed."""
