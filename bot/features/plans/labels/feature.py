"""Declares the feature that keeps the "blocked" label up to date."""

from bot.features.plans.labels import owner
from bot.features.plans.labels.blocked_label import (
    RECEIPT,
    attach_label,
    describe_label_write,
    list_label_refreshes,
    render_label_preview,
    request_sweep_if_outdated,
)
from bot.features.plans.labels.undo import REVERSAL
from bot.github.writes.label import is_own_label_present, settle_label, write_label
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.feature import Feature
from bot.orchestrator.sync.follow_up import FollowUp
from bot.record.action import BLOCKED_LABEL, RefreshItemAspect
from bot.state.maintained_aspects import MaintainedAspect

FEATURE = Feature(
    undo_handlers=(REVERSAL,),
    write_kinds=(
        WriteKind(
            action=RefreshItemAspect,
            aspect=BLOCKED_LABEL,
            target=make_item_target("blocked-label"),
            priority=WritePriority.KEPT,
            late_write_harm=LateWriteHarm.STALE,
            perform=write_label,
            settle=settle_label,
            describe=lambda action, log: f"update the blocked label of {log.format_item(action.item)}",
            render=attach_label,
            render_preview=describe_label_write,
        ),
    ),
    maintained_aspects=(MaintainedAspect(BLOCKED_LABEL, is_own_label_present),),
    receipt_handlers=(RECEIPT,),
    follow_ups=(FollowUp(request_sweep_if_outdated, BLOCKED_LABEL),),
    rules=(owner.decide_label_takeover,),
    final_rules=(list_label_refreshes,),
    adoption_previews=(render_label_preview,),
)
