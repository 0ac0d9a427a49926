"""Declares the feature that records the progress of imports and scans."""

from bot.features.upkeep.imports.facts import decide_import_progress
from bot.orchestrator.feature import Feature
from bot.state.imports import IMPORT_PROGRESS, LONG_IMPORT_ENDS, SCANS

FEATURE = Feature(
    tables=(IMPORT_PROGRESS, SCANS, LONG_IMPORT_ENDS),
    rules=(decide_import_progress,),
)
