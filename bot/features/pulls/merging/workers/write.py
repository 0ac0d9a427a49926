"""Performs the writes of a request to merge: marking a draft as ready, and merging.

Each attempt first judges the pull request anew. So an attempt after a lost answer sees the merge, and sends
nothing.
"""

from collections.abc import Awaitable, Callable
from copy import replace
from functools import partial
from itertools import pairwise

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Index, Instant, IssueId
from bot.features.pulls.merging.guards.outages import find_culprit, judge_lasting_failure, select_called_repos
from bot.features.pulls.merging.guards.stored_facts import collect_pull_facts, collect_stored_facts
from bot.features.pulls.merging.predicting.fact_reader import FactReader
from bot.features.pulls.merging.predicting.reading_ahead import read_ahead_for_judging
from bot.features.pulls.merging.remote.merge_method import fetch_merge_method
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, RemoteRepository
from bot.features.pulls.merging.remote.sending import (
    NOTHING_SENT,
    finish_with,
    send_branch_update,
    send_mark_ready,
    send_merge,
)
from bot.features.pulls.merging.request.candidate import (
    AnnouncedCommit,
    Halt,
    MarkReady,
    MergeCandidate,
    Merged,
    NextMove,
    ReadyToMerge,
    UpdateBranch,
)
from bot.features.pulls.merging.request.facts import MergeOutcome, find_requested_pull, store_requested_pull
from bot.features.pulls.merging.request.landing_facts import store_landing
from bot.github.port import Call, Outcome
from bot.github.reader import build_repository_path
from bot.github.shared_reads import SharedReads
from bot.github.writes.classify import MIN_RETRY_DELAY, RetryLater, compute_retry_delay, postpone_or_give_up
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.record.payload import Done
from bot.record.policy import MergeMethod
from bot.state.feature_tables.branches import find_base
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeCause, MergeNote, MergeStage
from bot.state.feature_tables.shared_runs import list_pull_members
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.text.issue_commits import disarm_closing_words
from bot.work.closing import IssueClosingOutcome, determine_how_pull_closes_issues

MAX_PAUSE_BEFORE_WRITE = Duration(60_000)
"""The longest pause between a judgement and the reads of its write, or between two of those. After a sleep or a
restore, the watcher decides anew.
"""
MAX_PAUSE_AFTER_LAST_READ = Duration(10_000)
"""The longest pause after the last read of the pull request itself. GitHub's call does not pin its base branch."""


@kind("merge-pull")
class MergePull(Action):
    """The action that merges the pull request ``item``, or only marks it as ready if it ``is_draft``."""

    item: IssueId
    asked: IssueId
    """The plan or pull request that the request to merge was made for."""
    at: Instant
    """The time of that request."""
    is_draft: bool = False
    judged_at: Instant = Instant(0)
    is_behind: bool = False
    """Whether only its base is to be merged into its branch."""

    @classmethod
    def define_write(cls) -> WriteKind[MergePull]:
        return WriteKind(
            action=cls,
            target=make_item_target("merge"),
            priority=WritePriority.ONCE,
            late_write_harm=LateWriteHarm.NONE,
            perform=_perform_merge_step,
            render=_attach_candidate,
            describe=_describe_action,
        )

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        """Store the stage in which a write left its pull request, or the time when it was marked as ready."""
        outcome = done.details.get(MergeOutcome)
        requested = find_requested_pull(self.asked, self.at, self.item, branch)
        if requested is None:
            return
        if outcome is not None:  # Also after a cancellation, which may have come too late.
            ended = replace(requested, stage=outcome.stage, note=outcome.note, merge_commit=outcome.merge_commit)
            store_requested_pull(branch, self.asked, ended, index)
            store_landing(branch, self.asked, ended, index, now)
        elif (self.is_draft or self.is_behind) and done.status:  # Without one, nothing was sent.
            store_requested_pull(branch, self.asked, replace(requested, ready_at=now), index)

    def fold_refusal(self, branch: State, reason: str, index: Index) -> None:
        requested = find_requested_pull(self.asked, self.at, self.item, branch)
        if requested is not None and requested.stage is MergeStage.WAITING:
            note = MergeNote(MergeCause.GITHUB_REFUSED, (reason,))
            store_requested_pull(branch, self.asked, replace(requested, stage=MergeStage.REFUSED, note=note), index)


def list_pending_merges(state: State) -> list[MergePull]:
    """List the writes of all requests to merge that are still in the outbox."""
    actions = (pending.action for pending in state.outbox.values())
    return [action for action in actions if isinstance(action, MergePull)]


def is_merge_under_way(requested_item: IssueId, state: State) -> bool:
    """Return whether a write of the request to merge ``requested_item`` is still in the outbox."""
    return any(action.asked == requested_item for action in list_pending_merges(state))


def _attach_candidate(task: WriteTask, action: MergePull, audience: Audience) -> WriteTask:
    """Return ``task`` with the pull request to judge, or unchanged if a newer request has replaced this one."""
    state = audience.state
    requested = find_requested_pull(action.asked, action.at, action.item, state)
    if requested is None:
        return task
    request = MERGE_REQUESTS.of(state)[action.asked]
    now = audience.now or state.recorded_at
    unrestricted_audience = Audience(state, audience.words, audience.pages, None, now)
    return replace(task, write_input=MergeCandidate(request, requested, unrestricted_audience, now))


async def _perform_merge_step(task: WriteTask) -> WriteResult:
    """Judge the pull request again, and if the step is still right, merge it or mark it as ready."""
    action = task.action
    candidate = task.write_input
    assert isinstance(action, MergePull), "no other action is written here"
    if not isinstance(candidate, MergeCandidate):  # A newer request has replaced this one.
        return NOTHING_SENT
    response_times = [candidate.now]
    times_since_last_read: list[Instant] = []

    async def send_and_record_time(call: Call) -> Outcome:
        response = await task.send(call)
        response_times.append(response.at)
        if call.path == f"{build_repository_path(task.repo)}/pulls/{action.item.number}":
            times_since_last_read.clear()
        times_since_last_read.append(response.at)
        return response.outcome

    reads = SharedReads(send_and_record_time, task.run_concurrently)
    remote = RemoteRepository(reads, task.installation, task.repo)
    if not (action.is_draft or action.is_behind):
        await read_ahead_for_judging([candidate], reads, [partial(_prepare_step, action, candidate, remote)])
    try:
        send_step = await _prepare_step(action, candidate, remote)
        next_move = await _judge_again(candidate, reads)
    except Outage as outage:
        if reads.list_failed_calls() and (stop := await _stop_if_failing_alone(task, candidate, reads)):
            return stop
        retry_at = Instant(response_times[-1] + compute_retry_delay(MIN_RETRY_DELAY, task.tries.failure_count))
        return postpone_or_give_up(task, RetryLater(str(outage), response_times[-1], retry_at, uncertain=False))
    if isinstance(next_move, Merged):
        return finish_with(MergeOutcome(MergeStage.MERGED, merge_commit=next_move.commit))
    if isinstance(next_move, Halt) and not next_move.is_wait:
        return finish_with(MergeOutcome(next_move.stage, next_move.note))
    if isinstance(next_move, AnnouncedCommit):  # The watcher takes that step first.
        return NOTHING_SENT
    if action.is_draft and next_move != MarkReady():
        # It is no draft any more, perhaps through an earlier try whose answer was lost.
        return WritePerformed(status=200, already=True)
    expected = UpdateBranch() if action.is_behind else ReadyToMerge(candidate.requested.judged_base)
    if send_step is None or not (action.is_draft or next_move == expected):
        return NOTHING_SENT
    if _has_pause([action.judged_at, *response_times], MAX_PAUSE_BEFORE_WRITE):
        stop = await _stop_if_failing_alone(task, candidate, reads) if task.tries.uncertain else None
        return stop or NOTHING_SENT
    if _has_pause(times_since_last_read, MAX_PAUSE_AFTER_LAST_READ):
        return NOTHING_SENT
    return await send_step(task)


async def _stop_if_failing_alone(task: WriteTask, candidate: MergeCandidate, reads: SharedReads) -> WriteResult | None:
    """End a step that keeps failing while GitHub answers for others, since they all wait behind it."""
    assert isinstance(task.action, MergePull), "no other action is written here"
    has_lasted = task.tries.postponed > 1 and candidate.now - task.action.judged_at > MAX_PAUSE_BEFORE_WRITE
    if not has_lasted or candidate.requested.stage is not MergeStage.WAITING:
        return None
    state = candidate.audience.state
    failing = select_called_repos(reads.list_failed_calls(), state.repositories, state)
    merge = collect_stored_facts(candidate.request, candidate.audience, candidate.now)
    culprit = find_culprit(candidate.requested.pull, merge, failing) or candidate.requested.pull
    stop = await judge_lasting_failure(candidate, culprit, reads)
    return finish_with(MergeOutcome(stop.stage, stop.note)) if stop else None


async def _judge_again(candidate: MergeCandidate, reads: SharedReads) -> NextMove:
    """Repeat the watcher's judgement with new facts. Raises Outage."""
    pull = candidate.requested.pull
    merge = collect_stored_facts(candidate.request, candidate.audience, candidate.now)
    merge = replace(merge, was_just_judged=True)
    if pull not in merge.pulls:  # It was cancelled, but an earlier try may have merged it.
        merge.pulls[pull] = collect_pull_facts(candidate)
    return await FactReader(merge, candidate.audience, reads).fetch_next_move(pull)


def _has_pause(times: list[Instant], longer_than: Duration) -> bool:
    return any(end - start > longer_than for start, end in pairwise(times))


async def _prepare_step(
    action: MergePull, candidate: MergeCandidate, remote: RemoteRepository
) -> Callable[[WriteTask], Awaitable[WriteResult]] | None:
    """Return the function that merges the pull request, marks it as ready or updates its branch.

    Return ``None`` if the pull request is gone, or has no method now. Raises Outage.
    """
    requested = candidate.requested
    number = action.item.number
    remote_pull = await remote.fetch_pull(number)
    if remote_pull is None:
        return None
    if action.is_draft:
        return partial(send_mark_ready, node_id=remote_pull.node_id)
    if action.is_behind:
        path = f"{build_repository_path(remote.name)}/pulls/{number}/update-branch"
        update = Call(remote.installation, "PUT", path, body={"expected_head_sha": requested.head})
        return partial(send_branch_update, call=update)
    method = await fetch_merge_method(action.item, remote, candidate.audience.state)
    if method is None:
        return None
    texts = _build_commit_texts(action.item, remote_pull, method, candidate.audience)
    body = {"sha": requested.head, "merge_method": method.value, **texts}
    path = f"{build_repository_path(remote.name)}/pulls/{number}/merge"
    return partial(send_merge, call=Call(remote.installation, "PUT", path, body=body))


def _build_commit_texts(pull: IssueId, shown: MergeablePull, method: MergeMethod, audience: Audience) -> dict[str, str]:
    """Return the title and message that replace GitHub's own in the commit of a merge.

    GitHub obeys a closing keyword whenever its commit reaches the default branch. From another branch that may be
    long after the work was reverted, so such a commit gets none.
    """
    is_final = shown.is_for_default_branch
    title = shown.title if is_final else disarm_closing_words(shown.title)
    numbered_title = f"{title} (#{pull.number})"
    if method is MergeMethod.SQUASH:
        # GitHub would take the commits' messages, or the description with an agent's words.
        keyword = "Closes" if is_final else "Refs"
        lines = (f"{keyword} #{issue.number}" for issue in _list_finished_issues(pull, audience))
        return {"commit_title": numbered_title, "commit_message": "\n".join(lines)}
    if method is MergeMethod.REBASE or is_final:
        return {}
    # A repository's settings may put the title into either part, and the description into the message.
    return {"commit_message": title} | ({} if title == shown.title else {"commit_title": numbered_title})


def _list_finished_issues(pull: IssueId, audience: Audience) -> list[IssueId]:
    """List the issues of its own repository that the squash commit of ``pull`` names."""
    members = list_pull_members(pull, audience.state)
    is_for_other_base = bool(find_base(pull, audience.state))
    return sorted(
        issue
        for issue, closer in determine_how_pull_closes_issues(pull, audience.work).items()
        if closer is IssueClosingOutcome.GITHUB or (closer.closes_issue and (is_for_other_base or issue in members))
        if issue.repo == pull.repo
    )


def _describe_action(action: MergePull, log: LogFormatter) -> str:
    pull = log.format_item(action.item)
    if action.is_behind:
        return f"update the branch of {pull}"
    return f"mark {pull} as ready for review" if action.is_draft else f"merge {pull}"
