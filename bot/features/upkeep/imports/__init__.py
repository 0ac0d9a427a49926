"""Records the progress of imports and scans.

``orchestrator/sync/import_pages.py`` reads the lists from GitHub, and ``cli/scan/`` runs the scans.
"""
