"""What this feature adds to the tables of the core."""

from bot.features.approvals import commands, facts, rules
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.approvals import APPROVALS, BOT_EDITS, EDITS

APPROVING = Feature(
    commands=(commands.ROW,),
    command_handlers=(commands.MEANING,),
    folds=facts.FOLDS,
    tables=(EDITS, APPROVALS, BOT_EDITS),
    message_renderers=commands.WORDINGS,
    log_descriptions=facts.SENTENCES,
    rules=(rules.edited, rules.labelled),
    decision_inputs=(rules.NEEDS,),
)
