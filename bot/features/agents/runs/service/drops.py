"""Drops an issue for the terminal, and says how far that is."""

from collections.abc import Iterable

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId, ItemState, Language
from bot.features.agents.runs.drops.effects import fetch_drop_effects
from bot.features.agents.runs.drops.facts import DropCalled, DropRefusal
from bot.features.agents.runs.drops.plan_effects import can_be_closed
from bot.features.agents.runs.drops.texts import describe_effects
from bot.features.pulls.merging.testing.job_wait_texts import explain_job_wait
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.runner_api import drops as types
from bot.state.feature_tables.batches import PLANS_BEING_FILED
from bot.state.feature_tables.drops import DROPS, DropStage, IssueDrop, is_drop_pending, list_pending_drops
from bot.state.feature_tables.job_waits import find_untaken_job
from bot.state.feature_tables.repair_causes import list_repair_causes
from bot.state.feature_tables.shared_runs import has_state
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.advice import indent_commands

_MESSAGES_BY_STAGE = {
    "closing": "ecos has yet to close {issue} or some of its work.\n  Why: `ecos why '{issue}'`",
    "due": "The work of {issue} is still in {pull}, which is not merged until ecos takes it out where {profile} runs.",
    "conflict": (
        "The revert of {issue} has conflicts in {pull}, which ecos does not merge until they are resolved. "
        "It gives them to the agent {profile}."
    ),
    "fault": "The revert of {issue} could not be pushed to {pull}.\n  Log: `ecos run logs '{pull}'`",
    "out": "Dropped {issue}.",
    "merged": "{pull} was merged before the work of {issue} was out.\n  Revert all of it: `ecos revert '{pull}'`",
    "reopened": "{issue} was reopened, which has ended its drop.",
}


async def drop_issue(calls: Calls, caller: Caller, request: types.DropIssue) -> types.DropPreview:
    """Return what the drop does, and begin it if it is confirmed. Raises UserMistake and Outage."""
    state = caller.state
    ports = caller.ports
    issue = caller.resolve_item(request.item)
    effects = await fetch_drop_effects(issue, state, ports.github.send, state.repositories.__contains__)
    audience = _build_audience(caller)
    sentences = tuple(map(str, describe_effects(effects, audience, Language.ENGLISH)))
    if effects.refusal not in (None, DropRefusal.DROPPED):
        raise UserMistake(indent_commands(sentences[0]))
    if request.confirm and not effects.refusal:
        await calls.submit_and_await_decision(DropCalled(issue, DASHBOARD_OPERATOR, effects))

    def name_items(items: Iterable[IssueId | None]) -> tuple[str, ...]:
        return tuple(str(get_issue_ref(state, item)) for item in items if item)

    return types.DropPreview(
        item=str(get_issue_ref(state, issue)),
        title=audience.get_title_text(issue) or "",
        is_dropped=effects.refusal is DropRefusal.DROPPED,
        pull_requests=name_items((effects.pull, *effects.list_all_pulls_to_close())),
        issues=name_items(part.issue for part in effects.plan.parts) if effects.plan else (),
        built_on_it=name_items(effects.built_on_it),
        waiting_for_it=name_items(effects.waiting_for_it),
        sentences=sentences,
    )


def describe_progress(caller: Caller, request: types.FollowDrop) -> types.DropProgress:
    state = caller.state
    issue = caller.resolve_item(request.item)
    drop = DROPS.of(state).get(issue)
    stage = _name_stage(issue, drop, state) if drop else "reopened"
    if stage == "due" and drop and drop.pull and (wait := _explain_untaken_revert(drop.pull, caller)):
        message = f"{get_issue_ref(state, drop.pull)} {wait}"
        return types.DropProgress(stage=stage, message=message, waits_for_runner=True)
    message = _MESSAGES_BY_STAGE[stage]
    if stage == "out" and drop and drop.pull and list_repair_causes(drop.pull, state):
        message += " {pull} needs a repair, which ecos gives to the agent {profile}."
    message = message.format(
        issue=get_issue_ref(state, issue),
        pull=drop and drop.pull and get_issue_ref(state, drop.pull),
        profile=drop and drop.profile,
    )
    return types.DropProgress(stage=stage, message=message)


def _explain_untaken_revert(pull: IssueId, caller: Caller) -> str:
    """Explain the wait of the next revert in ``pull``. That of an earlier job does not count."""
    wait = find_untaken_job(pull, caller.state)
    if wait is None or all(drop.at != wait.since for drop in list_pending_drops(pull, caller.state).values()):
        return ""
    return explain_job_wait(wait, _build_audience(caller), Language.ENGLISH)


def _build_audience(caller: Caller) -> Audience:
    ports = caller.ports
    return Audience(caller.state, ports.history.get_text, ports.pages, None, ports.now())


def _name_stage(issue: IssueId, drop: IssueDrop, state: State) -> str:
    drops = {issue: drop} | {part: own for part, own in DROPS.of(state).items() if own.plan == issue}
    items = (item for dropped, own in drops.items() for item in (dropped, *own.pulls_to_close))
    if issue in PLANS_BEING_FILED.of(state) or any(can_be_closed(item, state) for item in items):
        return "closing"
    if drop.stage is DropStage.OUT or is_drop_pending(drop, state):
        return drop.stage.value
    return "merged" if drop.pull and has_state(drop.pull, ItemState.MERGED, state) else "out"
