"""Ensures that only one installation of ecos writes in a repository.

If two installations use one account in one repository, one of them stands back (stops writing) until ``ecos
takeover``. ``github/own/rival_detector.py`` finds the other's comments, ``worker.py`` checks who wrote them, and
``rules.py`` decides.
"""
