"""Declares the worker that shows a preflight in each proposal of a split."""

from bot.features.oversight.preflight.in_proposal.worker import ProposalPreflights
from bot.orchestrator.feature import Feature

FEATURE = Feature(workers=(ProposalPreflights,))
