"""What this feature adds to the tables of the core."""

from bot.features.checks import link_guards, regrouping
from bot.features.checks.commands import MEANINGS, ROWS
from bot.features.checks.events import EVENTS
from bot.features.checks.facts import CHECK, FOLDS, QUEUE_CHECK, QUEUED
from bot.features.checks.follow_up import FurtherChecks, unlinked
from bot.features.checks.messages import SENTENCES, WORDINGS
from bot.features.checks.plan import PLAN, PLAN_MEANING, PLAN_WORDING
from bot.features.checks.reruns import NEEDS, asked
from bot.features.checks.wanted import check, due, idle, outdated, preview, rested, shown, worded
from bot.github.writes.check_run import settle_check_run
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.feature import Feature
from bot.orchestrator.rules.command_table import LinkGuard
from bot.orchestrator.sync.follow_up import FollowUp
from bot.record.action import Refresh
from bot.state.feature_tables.waivers import WAIVERS
from bot.state.kept import MaintainedAspect

CHECKS = Feature(
    commands=(*ROWS, PLAN),
    command_handlers=(*MEANINGS, PLAN_MEANING),
    link_guards=(LinkGuard(link_guards.guarded, link_guards.keys_for, link_guards.places_for),),
    folds=FOLDS,
    tables=(WAIVERS, QUEUED),
    message_renderers=(*WORDINGS, PLAN_WORDING, link_guards.WORDING, regrouping.WORDING),
    log_descriptions=SENTENCES,
    write_kinds=tuple(
        WriteKind(
            action=Refresh,
            aspect=aspect,
            target=make_item_target(aspect),
            urgency=Urgency.GATE,
            late_duplicate=LateWriteHarm.STALE,
            perform=check,
            settle=settle_check_run,
            describe=lambda action, log: f"update the check of {log.format_item(action.item)}",
            worded=worded,
            shown=shown,
            idle=idle,
            rested=rested,
        )
        for aspect in (CHECK, QUEUE_CHECK)
    ),
    maintained_aspects=tuple(
        MaintainedAspect(aspect, lambda done: done.text is not None)
        for aspect in (CHECK, QUEUE_CHECK)
    ),
    rules=(asked,),
    decision_inputs=(NEEDS,),
    workers=(FurtherChecks,),
    follow_ups=(FollowUp(outdated, CHECK), FollowUp(unlinked)),
    final_rules=(due,),
    adoption_previews=(preview,),
    event_sources=EVENTS,
)
