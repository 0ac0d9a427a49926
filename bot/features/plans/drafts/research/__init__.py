"""Checks the references in a text against arXiv and Crossref, and finds more papers of a domain.

``references.py`` parses them, ``paper_search.py`` queries a ``PaperLibrary``, ``matcher.py`` compares, and
``bibliography.py`` makes the text. Only ``shell.py`` and ``clients.py`` do IO.
"""
