"""Declares the feature that merges pull requests in order."""

from bot.features.pulls.merging import branch_deletion, command_lookups, command_syntax, commands, rules
from bot.features.pulls.merging.request import landing_facts, plan_closing
from bot.features.pulls.merging.workers.landing_worker import LandingWatcher
from bot.features.pulls.merging.workers.stop_worker import StopWatcher
from bot.features.pulls.merging.workers.worker import MergeWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.landings import LANDINGS, OWN_MERGES
from bot.state.feature_tables.merges import MERGE_REQUESTS

FEATURE = Feature(
    commands=(command_syntax.COMMAND_SPEC,),
    command_handlers=(commands.COMMAND_HANDLER,),
    tables=(MERGE_REQUESTS, LANDINGS, OWN_MERGES),
    rules=(rules.decide_merging, landing_facts.decide_landing, plan_closing.decide_plan_closing),
    final_rules=(branch_deletion.delete_merged_branches,),
    decision_inputs=(command_lookups.NEEDS, rules.NEEDS),
    workers=(MergeWatcher, LandingWatcher, StopWatcher),
)
