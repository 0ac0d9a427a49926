"""The dashboard's pages. Each module lists its own in ``PAGES``, and ``web.py`` lists the modules."""
