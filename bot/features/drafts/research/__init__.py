"""Checks the references in a text against arXiv and Crossref, and finds more papers of a domain.

``references.py`` parses them, ``survey.py`` queries a ``Library``, ``matcher.py`` compares, ``bibliography.py`` makes
the text. Only ``shell.py`` and ``clients.py`` do IO.
"""
