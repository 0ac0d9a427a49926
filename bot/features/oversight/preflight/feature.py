"""Declares the worker that shows a preflight in each draft of a split."""

from bot.features.oversight.preflight.in_draft.worker import ProposalPreflights
from bot.orchestrator.feature import Feature

FEATURE = Feature(workers=(ProposalPreflights,))
