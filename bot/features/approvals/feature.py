"""What this feature adds to the tables of the core."""

from bot.features.approvals import commands, facts, rules
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.approvals import APPROVALS, BOT_EDITS, EDITS

APPROVING = Feature(
    rows=(commands.ROW,),
    meanings=(commands.MEANING,),
    folds=facts.FOLDS,
    tables=(EDITS, APPROVALS, BOT_EDITS),
    wordings=commands.WORDINGS,
    sentences=facts.SENTENCES,
    rules=(rules.edited, rules.labelled),
    needs=(rules.NEEDS,),
)
