"""Registers repairs with the core.

Their rule runs after the rule that records branches, since it reads the branches.
"""

from bot.features.agents.repairs import (
    commands,
    edits,
    sent_feedback,
    tracking,
    watcher,
)
from bot.features.agents.repairs.events import EVENTS
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.repairs import MERGED_PULL_MAKERS, REPAIRS

FEATURE = Feature(
    commands=(commands.COMMAND_SPEC,),
    command_handlers=(commands.COMMAND_HANDLER,),
    tables=(REPAIRS, MERGED_PULL_MAKERS),
    rules=(tracking.track_repairs, watcher.decide_recount, sent_feedback.decide_feedback, edits.follow_edit),
    workers=(watcher.RepairWatcher,),
    decision_inputs=(tracking.NEEDS, commands.NEEDS, sent_feedback.NEEDS, edits.NEEDS),
    event_sources=(EVENTS,),
)
