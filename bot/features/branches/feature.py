"""What this feature adds to the tables of the core."""

from bot.features.branches import closing, inference, tracking
from bot.orchestrator.feature import Feature
from bot.orchestrator.sync.follow_up import FollowUp
from bot.state.feature_tables.branches import BRANCHES

MERGES = Feature(
    folds=(tracking.FOLD, inference.FOLD),
    tables=(BRANCHES,),
    message_renderers=(closing.WORDING,),
    log_descriptions=(tracking.SENTENCE, inference.SENTENCE),
    write_kinds=(closing.WRITE,),
    rules=(tracking.observed, inference.infer_links),
    decision_inputs=(tracking.NEEDS, closing.NEEDS),
    final_rules=(closing.due,),
    follow_ups=(FollowUp(tracking.unknown),),
)
