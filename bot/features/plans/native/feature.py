"""Registers the feature that keeps links in step with GitHub's native sub-issues and dependencies."""

from bot.features.plans.native import upgrade
from bot.features.plans.native.due_mirrors import list_mirror_actions
from bot.features.plans.native.mirror import WRITES
from bot.features.plans.native.relation_webhooks import record_relation_change
from bot.features.plans.native.texts import render_mirror_preview
from bot.features.plans.native.undo import REVERSAL
from bot.orchestrator.feature import Feature

FEATURE = Feature(
    undo_handlers=(REVERSAL,),
    adoption_previews=(render_mirror_preview,),
    write_kinds=WRITES,
    rules=(record_relation_change, upgrade.postpone_mirrors),
    final_rules=(list_mirror_actions,),
)
