"""Sends the call that merges a pull request, marks it as ready or updates its branch, and reads GitHub's answer.

https://docs.github.com/rest/pulls/pulls#merge-a-pull-request
"""

from copy import replace

from bot.basics.vocabulary import Duration, Instant
from bot.features.pulls.merging.request.facts import MergeOutcome
from bot.github.port import Call, GitHubAnswer
from bot.github.writes.classify import (
    MIN_RETRY_DELAY,
    CallSuccess,
    PermanentRefusal,
    RetryLater,
    classify_outcome,
    compute_retry_delay,
    postpone_or_give_up,
    send_and_classify,
)
from bot.github.writes.single_call import GRAPHQL_ERROR_MESSAGE, send_mutation
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.record.detail import Details
from bot.state.feature_tables.merges import GitHubOnly, MergeCause, MergeNote, MergeStage

MAX_REFUSAL_DURATION = Duration(20_000)
"""A refusal that usually passes is final if GitHub still gives it after this time."""
_PASSING_REFUSALS = ("base branch was modified", "already in progress", "is not mergeable", "try again")
"""Words of the refusals that GitHub gives while it is still catching up with a push or a merge."""
_GITHUB_ONLY_REFUSALS = {"asynchronous merge": GitHubOnly.STACK, "the merge queue": GitHubOnly.QUEUE}
"""Words of the refusals that no new request ends. The asynchronous call would also merge what nobody has listed."""
_MARK_READY_MUTATION = "mutation($id:ID!){markPullRequestReadyForReview(input:{pullRequestId:$id}){clientMutationId}}"
NOTHING_SENT = WritePerformed(status=0, already=True)
"""The result of a write that leaves the next step to the watcher."""


def finish_with(outcome: MergeOutcome, status: int = 0) -> WritePerformed:
    """Return the result of a write that has changed nothing itself, but ends the pull request's wait."""
    return WritePerformed(status, already=True, details=Details(outcome))


async def send_mark_ready(task: WriteTask, node_id: str) -> WriteResult:
    response = await send_mutation(task, _MARK_READY_MUTATION, id=node_id)
    if isinstance(response, CallSuccess):
        return WritePerformed(response.status, request_id=response.request_id)
    if isinstance(response, PermanentRefusal):
        return _stop_for_refusal(response.status, response.reason)
    if response.reason.startswith(GRAPHQL_ERROR_MESSAGE):
        return _try_again_or_stop(task, 200, response)
    return postpone_or_give_up(task, response)


async def send_branch_update(task: WriteTask, call: Call) -> WriteResult:
    """Ask GitHub to merge the base into a branch. It does so later, and only once for the expected head."""
    response = await send_and_classify(task, call)
    if isinstance(response, CallSuccess):
        return WritePerformed(response.status, request_id=response.request_id)
    if isinstance(response, RetryLater):
        return postpone_or_give_up(task, response)
    if response.status == 422:  # The next try sees a new head or a conflict, if that was the cause.
        return _try_again_or_stop(task, 422, response)
    return _stop_for_refusal(response.status, response.reason)


async def send_merge(task: WriteTask, call: Call) -> WriteResult:
    """Send the call that merges a pull request, and turn GitHub's answer into a final stage or a retry."""
    sent = await task.send(call)
    response = classify_outcome(call, sent, task.tries.failure_count)
    if isinstance(response, CallSuccess):
        commit = str((response.body or {}).get("sha") or "")
        details = Details(MergeOutcome(MergeStage.MERGED, merge_commit=commit))
        return WritePerformed(response.status, request_id=response.request_id, details=details)
    if isinstance(response, PermanentRefusal):
        return await _handle_refused_merge(task, call, response)
    if isinstance(sent.outcome, GitHubAnswer) and sent.outcome.status == 409:
        # GitHub also answers this for an unchanged head. The next try sees whether there is a new commit.
        return _try_again_or_stop(task, 409, response)
    # A merge without an answer may still take effect, so the next poll waits for that.
    settled_at = response.at + (task.timeouts.quiet_period if response.uncertain else 0)
    retry_at = Instant(max(response.retry_at, settled_at))
    return postpone_or_give_up(task, replace(response, retry_at=retry_at))


async def _handle_refused_merge(task: WriteTask, call: Call, refusal: PermanentRefusal) -> WriteResult:
    reason = refusal.reason.lower()
    for words, github_only in _GITHUB_ONLY_REFUSALS.items():
        if words in reason:
            note = MergeNote(MergeCause.GITHUB_REFUSED, (refusal.reason,), github_only=github_only)
            return finish_with(MergeOutcome(MergeStage.REFUSED, note), refusal.status)
    if any(words in reason for words in _PASSING_REFUSALS):
        return _try_again_or_stop(task, refusal.status, refusal)
    merge_status = await send_and_classify(task, Call(task.installation, "GET", call.path))
    if isinstance(merge_status, RetryLater):
        return postpone_or_give_up(task, merge_status)
    if isinstance(merge_status, CallSuccess):  # Somebody else has just merged it.
        return NOTHING_SENT
    if "merge conflict" in reason:
        return finish_with(MergeOutcome(MergeStage.CONFLICT), refusal.status)
    return _stop_for_refusal(refusal.status, refusal.reason)


def _try_again_or_stop(task: WriteTask, status: int, refusal: PermanentRefusal | RetryLater) -> WriteResult:
    if refusal.at - (task.tries.failing_since or refusal.at) >= MAX_REFUSAL_DURATION:
        return _stop_for_refusal(status, refusal.reason)
    retry_at = Instant(refusal.at + compute_retry_delay(MIN_RETRY_DELAY, task.tries.failure_count))
    return postpone_or_give_up(task, RetryLater(refusal.reason, refusal.at, retry_at, uncertain=False))


def _stop_for_refusal(status: int, reason: str) -> WritePerformed:
    """End the merge with GitHub's own ``reason``, and with advice where that names a missing right."""
    if "without `workflow" in reason:
        cause = MergeCause.NO_WORKFLOW_RIGHT
    elif status == 404 or "not accessible by" in reason:
        cause = MergeCause.NO_WRITE_RIGHT
    else:
        cause = MergeCause.GITHUB_REFUSED
    stage = MergeStage.FORBIDDEN if status in (403, 404) else MergeStage.REFUSED
    return finish_with(MergeOutcome(stage, MergeNote(cause, (reason,))), status)
