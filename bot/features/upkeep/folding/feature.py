"""Declares the feature that collapses outdated replies."""

from bot.features.upkeep.folding.replies import (
    ANSWERING_REPLIES,
    OUTDATED_REPLIES,
    RECEIPT,
    OutdatedWatcher,
    decide_outdated_reply,
)
from bot.orchestrator.feature import Feature

FEATURE = Feature(
    tables=(ANSWERING_REPLIES, OUTDATED_REPLIES),
    receipt_handlers=(RECEIPT,),
    rules=(decide_outdated_reply,),
    workers=(OutdatedWatcher,),
)
