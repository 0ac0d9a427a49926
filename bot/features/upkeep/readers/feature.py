"""Registers the feature that learns who can read private repositories."""

from bot.features.upkeep.readers.facts import record_readers
from bot.features.upkeep.readers.worker import ReaderWatcher
from bot.orchestrator.feature import Feature

FEATURE = Feature(rules=(record_readers,), workers=(ReaderWatcher,))
