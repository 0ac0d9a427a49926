"""Checks the references in a text against arXiv and Crossref, and finds more papers of a domain.

``references.py`` reads them, ``survey.py`` asks the ``port.py``, ``matcher.py`` compares, ``bibliography.py`` makes the
text. Only ``shell.py`` and ``clients.py`` do IO.
"""
