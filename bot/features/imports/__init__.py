"""The progress of imports and scans. ``orchestrator/sync/import_pages.py`` reads the lists, ``cli/scan/`` scans."""
