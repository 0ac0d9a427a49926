"""What this feature adds to the tables of the core."""

from bot.features.imports.facts import FOLDS, SENTENCES, noted
from bot.orchestrator.feature import Feature
from bot.state.imports import IMPORT_PROGRESS, SCANS

IMPORTS = Feature(
    folds=FOLDS, tables=(IMPORT_PROGRESS, SCANS), log_descriptions=SENTENCES, rules=(noted,)
)
