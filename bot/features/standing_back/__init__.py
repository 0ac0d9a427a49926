"""One writer: of two installations with one account in one repository, one stands back until ``ecos takeover``.

``github/own/lookout.py`` finds the other's comments, ``worker.py`` checks who wrote them, and ``rules.py`` decides.
"""
