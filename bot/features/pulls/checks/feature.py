"""Registers the dependency checks with the core."""

from bot.features.pulls.checks import link_guards
from bot.features.pulls.checks.check_run_builder import (
    attach_check_run,
    find_earliest_write_time,
    list_check_refreshes,
    render_adoption_preview,
    render_check_as_text,
    request_refresh_if_outdated,
    skip_unneeded_write,
    write_pull_check,
)
from bot.features.pulls.checks.commands import COMMAND_HANDLERS, COMMAND_SPECS
from bot.features.pulls.checks.events import EVENTS
from bot.features.pulls.checks.facts import HEAD_CHECK, MERGE_QUEUE_ENTRIES, QUEUE_CHECK
from bot.features.pulls.checks.follow_up import FurtherChecks, request_reread_of_missed_dependencies
from bot.features.pulls.checks.reruns import NEEDS, handle_check_request
from bot.github.writes.check_run import settle_check_run
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.feature import Feature
from bot.orchestrator.rules.command_table import LinkGuard
from bot.orchestrator.sync.follow_up import FollowUp
from bot.record.action import RefreshItemAspect
from bot.state.feature_tables.waivers import WAIVERS
from bot.state.maintained_aspects import MaintainedAspect

FEATURE = Feature(
    commands=COMMAND_SPECS,
    command_handlers=COMMAND_HANDLERS,
    link_guards=(
        LinkGuard(
            link_guards.guard_gate_dependencies,
            link_guards.list_guard_read_keys,
            link_guards.list_repos_needing_permission,
        ),
    ),
    tables=(WAIVERS, MERGE_QUEUE_ENTRIES),
    write_kinds=tuple(
        WriteKind(
            action=RefreshItemAspect,
            aspect=aspect,
            target=make_item_target(aspect),
            priority=WritePriority.GATE,
            late_write_harm=LateWriteHarm.STALE,
            perform=write_pull_check,
            settle=settle_check_run,
            describe=lambda action, log: f"update the check of {log.format_item(action.item)}",
            render=attach_check_run,
            render_preview=render_check_as_text,
            skip_if_unneeded=skip_unneeded_write,
            earliest_time=find_earliest_write_time,
        )
        for aspect in (HEAD_CHECK, QUEUE_CHECK)
    ),
    maintained_aspects=tuple(
        MaintainedAspect(aspect, lambda done: done.text is not None) for aspect in (HEAD_CHECK, QUEUE_CHECK)
    ),
    rules=(handle_check_request,),
    decision_inputs=(NEEDS,),
    workers=(FurtherChecks,),
    follow_ups=(FollowUp(request_refresh_if_outdated, HEAD_CHECK), FollowUp(request_reread_of_missed_dependencies)),
    final_rules=(list_check_refreshes,),
    adoption_previews=(render_adoption_preview,),
    event_sources=EVENTS,
)
