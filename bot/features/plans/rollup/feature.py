"""Registers the feature that keeps a roll-up comment on each master issue."""

from bot.features.plans.rollup import layout
from bot.features.plans.rollup.branch_ci import NEEDS
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT, write_roll_up
from bot.features.plans.rollup.events import EVENTS
from bot.features.plans.rollup.refresh_rules import list_roll_up_refreshes
from bot.features.plans.rollup.write_preparation import (
    compute_earliest_write_time,
    detect_outdated_roll_up,
    prepare_roll_up_task,
    render_roll_up_preview,
    render_undated_roll_up,
)
from bot.github.writes.maintained_comment import settle_maintained_comment
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.feature import Feature
from bot.orchestrator.sync.follow_up import FollowUp
from bot.record.action import RefreshItemAspect
from bot.state.maintained_aspects import MaintainedAspect

FEATURE = Feature(
    write_kinds=(
        WriteKind(
            action=RefreshItemAspect,
            aspect=ROLL_UP_ASPECT,
            target=make_item_target("links"),
            priority=WritePriority.KEPT,
            late_write_harm=LateWriteHarm.TWIN,
            perform=write_roll_up,
            settle=settle_maintained_comment,
            describe=lambda action, log: f"update the roll-up of {log.format_item(action.item)}",
            render=prepare_roll_up_task,
            render_preview=lambda action, audience: layout.render_roll_up(action.item, audience) or "(no link to show)",
            render_undated=render_undated_roll_up,
            earliest_time=compute_earliest_write_time,
        ),
    ),
    maintained_aspects=(MaintainedAspect(ROLL_UP_ASPECT, lambda done: done.comment is not None, comment=True),),
    decision_inputs=(NEEDS,),
    final_rules=(list_roll_up_refreshes,),
    follow_ups=(FollowUp(detect_outdated_roll_up, ROLL_UP_ASPECT),),
    adoption_previews=(render_roll_up_preview,),
    event_sources=EVENTS,
)
