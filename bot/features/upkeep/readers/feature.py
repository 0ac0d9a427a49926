"""Registers the feature that learns who can read private repositories."""

from bot.features.upkeep.readers.facts import DESCRIPTION, FOLD, record_readers
from bot.features.upkeep.readers.worker import ReaderWatcher
from bot.orchestrator.feature import Feature

READERS = Feature(folds=(FOLD,), log_descriptions=(DESCRIPTION,), rules=(record_readers,), workers=(ReaderWatcher,))
