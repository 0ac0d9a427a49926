"""Removes the Markdown and HTML that GitHub does not show, so that an agent reads only what its approver could see.

``removal.py`` is the entry. markdown-it and Python's HTML parser say what each part of a text is. Where they may read
it otherwise than GitHub does, the part is removed.
"""
