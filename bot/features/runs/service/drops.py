"""Drops an issue for the terminal, lists the reverts for runners, and takes their reports."""

from collections.abc import Iterable, Iterator

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.errors import UserMistake
from bot.features.runs import drop_arguments as types
from bot.features.runs.drops.effects import fetch_drop_effects
from bot.features.runs.drops.facts import DropCalled, DropRefusal, RevertCalled
from bot.features.runs.drops.texts import describe_effects
from bot.features.runs.service.pins import build_commit_result
from bot.features.runs.service.questions import get_item_language
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.branch_readings import get_branch_reading
from bot.state.feature_tables.drops import DROPS, DropStage, IssueDrop, is_drop_pending
from bot.state.feature_tables.joint_runs import has_state, list_pull_members
from bot.state.feature_tables.repairs import list_repair_causes
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.vocabulary import IssueId, ItemState, Language

_MESSAGES_BY_STAGE = {
    "closing": "ecos has yet to close {issue} or its pull request. `ecos why '{issue}'` says why.",
    "due": "The work of {issue} is still in {pull}, which is not merged until a runner of {profile} takes it out.",
    "conflict": (
        "The revert of {issue} has conflicts in {pull}, which ecos does not merge until they are resolved. "
        "`ecos run --agent {profile}` gives them to an agent."
    ),
    "fault": "The revert of {issue} could not be pushed to {pull}. `ecos run logs '{pull}'` says why.",
    "out": "Dropped {issue}.",
    "merged": "{pull} was merged before the work of {issue} was out. Revert it in a new pull request.",
    "reopened": "{issue} was reopened, which has ended its drop.",
}


async def drop_issue(calls: Calls, caller: Caller, request: types.DropIssue) -> types.DropPreview:
    """Return what the drop does, and begin it if it is confirmed. Raises UserMistake and Outage."""
    state = caller.state
    ports = caller.ports
    issue = caller.resolve_item(request.item)
    effects = await fetch_drop_effects(issue, state, ports.github.send)
    audience = Audience(state, ports.history.get_text, ports.pages, None, ports.now())
    sentences = tuple(map(str, describe_effects(effects, audience, Language.ENGLISH)))
    if effects.refusal not in (None, DropRefusal.DROPPED):
        raise UserMistake(sentences[0])
    if request.confirm and not effects.refusal:
        await calls.submit_and_await_decision(DropCalled(issue, DASHBOARD_OPERATOR, effects))

    def name_items(items: Iterable[IssueId | None]) -> tuple[str, ...]:
        return tuple(str(get_issue_ref(state, item)) for item in items if item)

    return types.DropPreview(
        item=str(get_issue_ref(state, issue)),
        title=audience.get_title_text(issue) or "",
        is_dropped=effects.refusal is DropRefusal.DROPPED,
        pull_requests=name_items((effects.pull, *effects.pulls_to_close)),
        built_on_it=name_items(effects.built_on_it),
        waiting_for_it=name_items(effects.waiting_for_it),
        sentences=sentences,
    )


def describe_progress(caller: Caller, request: types.FollowDrop) -> types.DropProgress:
    state = caller.state
    issue = caller.resolve_item(request.item)
    drop = DROPS.of(state).get(issue)
    stage = _name_stage(issue, drop, state) if drop else "reopened"
    message = _MESSAGES_BY_STAGE[stage]
    if stage == "out" and drop and drop.pull and list_repair_causes(drop.pull, state):
        message += " {pull} needs a repair, which `ecos run --agent {profile}` gives to an agent."
    message = message.format(
        issue=get_issue_ref(state, issue),
        pull=drop and drop.pull and get_issue_ref(state, drop.pull),
        profile=drop and drop.profile,
    )
    return types.DropProgress(stage=stage, message=message)


def _name_stage(issue: IssueId, drop: IssueDrop, state: State) -> str:
    if any(has_state(item, ItemState.OPEN, state) for item in (issue, *drop.pulls_to_close)):
        return "closing"
    if drop.stage is DropStage.OUT or is_drop_pending(drop, state):
        return drop.stage.value
    return "merged" if drop.pull and has_state(drop.pull, ItemState.MERGED, state) else "out"


def list_revert_jobs(caller: Caller, profile: str) -> Iterator[types.RevertJob]:
    """Yield the next revert of each pull request, for the runners of ``profile``, or for all if that is empty."""
    state = caller.state
    listed_pulls = set[IssueId]()
    # A revert that keeps failing must not hold up the others.
    drops = sorted(DROPS.of(state).items(), key=lambda row: (row[1].stage is not DropStage.DUE, row[0]))
    for issue, drop in drops:
        pull = drop.pull
        if pull is None or pull in listed_pulls or not _may_revert(caller, profile, issue):
            continue
        has_conflict = drop.stage is DropStage.CONFLICT and state.head_commits.get(pull) == drop.head
        if has_conflict and list_repair_causes(pull, state):  # It is an agent's turn.
            continue
        listed_pulls.add(pull)
        repository = state.repositories[pull.repo].snapshot.name
        yield types.RevertJob(
            pull_request=f"{repository}#{pull.number}",
            repository=str(repository),
            number=pull.number,
            profile=drop.profile,
            issue=issue.number,
            language=get_item_language(caller, pull).value,
            joined_issues=tuple(member.number for member in list_pull_members(pull, state)),
            read_head=get_branch_reading(pull, state).head,
            asked_at=drop.at,
        )


def _may_revert(caller: Caller, profile: str, issue: IssueId) -> bool:
    """Return whether the revert of ``issue`` is pending, and is the caller's to do."""
    drop = DROPS.of(caller.state).get(issue)
    if drop is None or not is_drop_pending(drop, caller.state):
        return False
    # An open issue without work would go back to an agent.
    is_closed = has_state(issue, ItemState.CLOSED, caller.state)
    return is_closed and profile in ("", drop.profile) and issue.repo in caller.works


async def record_revert(calls: Calls, caller: Caller, report: types.ReportRevert) -> bool:
    """Record the outcome of a revert, and return whether it is news. Raises UserMistake."""
    issue = caller.resolve_item(report.item)
    if not _may_revert(caller, caller.holder.agent, issue):
        return False
    is_empty = report.outcome == "empty"
    stage = DropStage.OUT if is_empty else DropStage(report.outcome)
    drop = DROPS.of(caller.state)[issue]
    if (drop.stage, drop.head) == (stage, report.head):
        return False
    result, texts = build_commit_result(calls, caller, issue, report.passed)
    call = RevertCalled(
        item=issue,
        stage=stage,
        head=report.head,
        is_empty=is_empty,
        result=result,
        needs_repair=report.needs_repair,
    )
    await calls.submit_and_await_decision(call, *texts)
    return True
