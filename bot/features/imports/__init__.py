"""Imports and scans: how far each has come. ``orchestrator/sync/import_pages.py`` reads the lists, ``cli/scan/``
scans."""

from bot.features.imports.facts import FOLDS, SENTENCES, noted
from bot.orchestrator.feature import Feature
from bot.state.imports import PROGRESS, SCANS

IMPORTS = Feature(folds=FOLDS, tables=(PROGRESS, SCANS), sentences=SENTENCES, rules=(noted,))
