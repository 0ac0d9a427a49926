"""Declares the feature that records the progress of imports and scans."""

from bot.features.upkeep.imports.facts import FOLDS, LOG_DESCRIPTIONS, decide_import_progress
from bot.orchestrator.feature import Feature
from bot.state.imports import IMPORT_PROGRESS, LONG_IMPORT_ENDS, SCANS

IMPORTS = Feature(
    folds=FOLDS,
    tables=(IMPORT_PROGRESS, SCANS, LONG_IMPORT_ENDS),
    log_descriptions=LOG_DESCRIPTIONS,
    rules=(decide_import_progress,),
)
