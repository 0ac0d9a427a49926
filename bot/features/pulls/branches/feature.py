"""Registers the tracking of branches and merges with the core."""

from bot.features.pulls.branches import closing, inference, reverts, tracking
from bot.features.pulls.branches.earlier_reverts import EarlierReverts
from bot.orchestrator.feature import Feature
from bot.orchestrator.sync.follow_up import FollowUp
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.stated_reverts import STATED_REVERTS

FEATURE = Feature(
    tables=(BRANCHES, STATED_REVERTS),
    rules=(tracking.record_branches, inference.infer_links, reverts.record_reverts),
    decision_inputs=(tracking.NEEDS, closing.NEEDS),
    final_rules=(closing.close_issues_after_merge,),
    workers=(EarlierReverts,),
    follow_ups=(FollowUp(tracking.request_lookup_of_unknown_base),),
)
