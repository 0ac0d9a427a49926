"""The writes of a request: marking a draft as ready, and merging. Each attempt first judges the pull request anew.

So an attempt after a lost answer sees the merge, and sends nothing.
https://docs.github.com/rest/pulls/pulls#merge-a-pull-request
"""

import dataclasses

from bot.errors import Outage
from bot.features.merging.facts import find_pinned, store_pinned
from bot.features.merging.reading import RemoteRepository
from bot.features.merging.verdict import Candidate, Step, judge
from bot.frozen import replace
from bot.github.port import GRAPHQL, Answer, Call, Outcome
from bot.github.reader import repository_path
from bot.github.writes.classify import (
    SHORTEST_PAUSE,
    Denied,
    Later,
    Success,
    ask,
    backoff,
    classify,
    failure,
)
from bot.github.writes.task import Performed, Result, Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.log_text import LogFormatter
from bot.record.action import Action
from bot.record.detail import Detail, Details
from bot.record.kind import kind
from bot.record.payload import Done
from bot.state.feature_tables.joint_runs import list_pull_members
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeStage
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.vocabulary import Duration, Index, Instant, IssueId
from bot.work.closing import Closer, determine_issue_closers

STEP_LASTS = Duration(60_000)
"""A write is sent only so long after its step was judged. After a sleep or a restore, the watcher decides anew."""
_MARK_READY = (
    "mutation($id:ID!){markPullRequestReadyForReview(input:{pullRequestId:$id}){clientMutationId}}"
)


@kind("merge-pull")
class MergePull(Action):
    """Merge ``item`` for the request for ``asked`` from ``at``. If it ``is_draft``, only mark it as ready."""

    item: IssueId
    asked: IssueId
    at: Instant
    is_draft: bool = False
    judged_at: Instant = Instant(0)


@kind("merge-outcome")
class MergeOutcome(Detail):
    stage: MergeStage


def is_under_way(asked: IssueId, state: State) -> bool:
    """Tell whether a write of the request for ``asked`` has not ended."""
    actions = (pending.action for pending in state.outbox.values())
    return any(isinstance(action, MergePull) and action.asked == asked for action in actions)


def _add_candidate(task: Task, action: MergePull, audience: Audience) -> Task:
    state = audience.state
    pinned = find_pinned(action.asked, action.at, action.item, state)
    if pinned is None:
        return task
    request = MERGE_REQUESTS.of(state)[action.asked]
    now = audience.now or state.recorded_at
    everything = Audience(state, audience.words, audience.pages, None, now)
    return dataclasses.replace(task, plan=Candidate(request, pinned, everything, now))


async def _perform(task: Task) -> Result:
    action = task.action
    candidate = task.plan
    assert isinstance(action, MergePull), "no other action is written here"
    if not isinstance(candidate, Candidate):  # A newer request has replaced this one.
        return Performed(status=0, already=True)
    times = [candidate.now]

    async def read(call: Call) -> Outcome:
        heard = await task.send(call)
        times.append(heard.at)
        return heard.outcome

    try:
        call = await _build_call(
            action, candidate, RemoteRepository(read, task.installation, task.repo)
        )
        verdict = await judge(candidate, read)
    except Outage as outage:
        retry_at = Instant(times[-1] + backoff(SHORTEST_PAUSE, task.tries.failures))
        return failure(task, Later(str(outage), times[-1], retry_at, uncertain=False))
    if isinstance(verdict, MergeStage):
        return _end_with(verdict)
    if call is None or verdict is not (Step.MARK_READY if action.is_draft else Step.MERGE):
        return Performed(status=0, already=True)
    if times[-1] > action.judged_at + STEP_LASTS:
        return Performed(status=0, already=True)
    return await (_send_ready(task, call) if action.is_draft else _send_merge(task, call))


async def _build_call(
    action: MergePull, candidate: Candidate, remote: RemoteRepository
) -> Call | None:
    """Build the write. Return ``None`` if the pull request is gone. Raises Outage."""
    pinned = candidate.pinned
    number = action.item.number
    shown = await remote.fetch_pull(number)
    if shown is None:
        return None
    if action.is_draft:
        mutation = {"query": _MARK_READY, "variables": {"id": shown.node_id}}
        return Call(remote.installation, "POST", GRAPHQL, body=mutation)
    body = {"sha": pinned.head, "merge_method": await remote.choose_method(pinned.base)}
    if body["merge_method"] == "squash":  # By default, GitHub takes the messages of the commits.
        body["commit_title"] = f"{shown.title} (#{number})"
        body["commit_message"] = _write_squash_message(action.item, candidate.audience)
    path = f"{repository_path(remote.name)}/pulls/{number}/merge"
    return Call(remote.installation, "PUT", path, body=body)


def _write_squash_message(pull: IssueId, audience: Audience) -> str:
    """Name the issues that it closes. The description would put an agent's words into the history."""
    members = list_pull_members(pull, audience.state)
    issues = sorted(
        issue
        for issue, by in determine_issue_closers(pull, audience.work).items()
        if by is Closer.GITHUB or (by.closes_issue and issue in members)
    )
    return "\n".join(f"Closes #{issue.number}" for issue in issues if issue.repo == pull.repo)


async def _send_ready(task: Task, call: Call) -> Result:
    meaning = await ask(task, call)
    if isinstance(meaning, Later):
        return failure(task, meaning)
    if isinstance(meaning, Denied) or (meaning.body or {}).get("errors"):
        return _end_with(MergeStage.FORBIDDEN, meaning.status)
    return Performed(meaning.status, request_id=meaning.request_id)


async def _send_merge(task: Task, call: Call) -> Result:
    heard = await task.send(call)
    if isinstance(heard.outcome, Answer) and heard.outcome.status == 409:
        return _end_with(MergeStage.NEW_COMMIT, 409)
    meaning = classify(call, heard, task.tries.failures)
    if isinstance(meaning, Success):
        details = Details(MergeOutcome(MergeStage.MERGED))
        return Performed(meaning.status, request_id=meaning.request_id, details=details)
    if isinstance(meaning, Later):
        # A merge without an answer may still take effect, so the next look waits for that.
        settled_at = meaning.at + (task.timeouts.quiet if meaning.uncertain else 0)
        retry_at = Instant(max(meaning.retry_at, settled_at))
        return failure(task, dataclasses.replace(meaning, retry_at=retry_at))
    if meaning.status in (403, 404):
        return _end_with(MergeStage.FORBIDDEN, meaning.status)
    if "base branch was modified" in meaning.reason.lower():
        return Performed(meaning.status, already=True)  # It is judged anew, and sent again.
    looked = await ask(task, Call(task.installation, "GET", call.path))
    if isinstance(looked, Later):
        return failure(task, looked)
    if isinstance(looked, Success):
        return _end_with(MergeStage.MERGED)
    has_conflict = "conflict" in meaning.reason.lower()
    return _end_with(MergeStage.CONFLICT if has_conflict else MergeStage.REFUSED, meaning.status)


def _end_with(stage: MergeStage, status: int = 0) -> Performed:
    return Performed(status, already=True, details=Details(MergeOutcome(stage)))


def _note_outcome(
    branch: State, pending: PendingAction, done: Done, index: Index, now: Instant
) -> None:
    action = pending.action
    outcome = done.details.get(MergeOutcome)
    assert isinstance(action, MergePull), "the receipt is for no other action"
    pinned = find_pinned(action.asked, action.at, action.item, branch)
    if pinned is None:
        return
    if outcome is not None:  # Also after a cancellation, which may have come too late.
        store_pinned(branch, action.asked, replace(pinned, stage=outcome.stage), index)
    elif action.is_draft:
        store_pinned(branch, action.asked, replace(pinned, ready_at=now), index)


def _note_refusal(branch: State, action: MergePull, reason: str, index: Index) -> None:
    pinned = find_pinned(action.asked, action.at, action.item, branch)
    if pinned is not None and pinned.stage is MergeStage.WAITING:
        store_pinned(branch, action.asked, replace(pinned, stage=MergeStage.REFUSED), index)


def _describe(action: MergePull, log: LogFormatter) -> str:
    pull = log.format_item(action.item)
    return f"mark {pull} as ready for review" if action.is_draft else f"merge {pull}"


RECEIPT = ReceiptHandler(MergePull, _note_outcome, _note_refusal)
WRITE = WriteKind(
    action=MergePull,
    target=make_item_target("merge"),
    urgency=Urgency.ONCE,
    late_duplicate=LateWriteHarm.NONE,
    perform=_perform,
    worded=_add_candidate,
    describe=_describe,
)
