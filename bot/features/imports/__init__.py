"""Imports and scans: how far each has come. ``orchestrator/sync/import_pages.py`` reads the lists, ``cli/scan/``
scans."""
