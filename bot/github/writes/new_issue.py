"""Opens an issue on GitHub exactly once. A retry finds the issue again by the marker in its body.

https://docs.github.com/rest/issues/issues#create-an-issue
"""

from copy import replace
from typing import Any

from bot.basics.record import Record
from bot.basics.vocabulary import Instant
from bot.github import listing
from bot.github.objects import FetchedItem, parse_shape, to_actor
from bot.github.port import Call
from bot.github.reader import RestIssue, convert_issue
from bot.github.writes.classify import (
    CallSuccess,
    PermanentRefusal,
    RetryLater,
    fetch_pages_and_classify,
    postpone_or_give_up,
    send_and_classify,
)
from bot.github.writes.marker import append_marker, build_reply_marker, find_marker, is_same_body
from bot.github.writes.own_comments import MAX_CLOCK_SKEW_MS, build_repository_path
from bot.github.writes.retry_timing import classify_failure_with_quiet_period, compute_settle_time, postpone_if_too_soon
from bot.github.writes.task import FinalCheckResult, GivenUp, SettleResult, WritePerformed, WriteResult, WriteTask
from bot.record.detail import Details, WriteOutcomeDetail
from bot.record.kind import kind
from bot.record.log_text import LogFormatter

CLOSE_AS_NOT_PLANNED = {"state": "closed", "state_reason": "not_planned"}
"""The body of the request that closes an issue as not planned."""


class NewIssue(Record):
    """The title and labels of an issue to open, passed as ``WriteTask.write_input``. Its body is ``WriteTask.text``."""

    title: str
    labels: tuple[str, ...] = ()


@kind("issue-filed")
class IssueFiled(WriteOutcomeDetail):
    """The detail of a receipt that records the number of the issue that was opened."""

    number: int

    def describe(self, log: LogFormatter) -> str:
        return f"as #{self.number}"


async def file_issue(task: WriteTask) -> WriteResult:
    """Open the issue of ``task``, unless an earlier attempt turns out to have opened it already."""
    if task.text is None:
        return GivenUp(
            "it is not wanted any more, or its repository is gone or has other readers now", task.tries.uncertain
        )
    if not isinstance(task.write_input, NewIssue):
        return GivenUp("its title was erased", task.tries.uncertain)
    description = append_marker(task.text, build_reply_marker(task.id))
    if task.tries.uncertain or task.tries.unlogged is not None:
        search = await _find_filed_issues(task)
        if not isinstance(search, CallSuccess):
            return postpone_or_give_up(task, search)
        if search.body:
            issue = min(search.body, key=lambda found: found.number)
            # Somebody's edit must not pass for the approved text. Its own event says who made it.
            is_unedited = issue.title == task.write_input.title and is_same_body(issue.body or "", description)
            result = _build_filed_result(task, search, issue)
            return replace(result, already=True, opened=issue if is_unedited else None)
        if (postponement := postpone_if_too_soon(task, search.at)) is not None:
            return postponement
    labels = {"labels": [*task.write_input.labels]} if task.write_input.labels else {}
    body = {"title": task.write_input.title, "body": description, **labels}
    call = Call(task.installation, "POST", f"{build_repository_path(task)}/issues", body=body)
    response = await send_and_classify(task, call, lambda body: convert_issue(parse_shape(body, RestIssue, "an issue")))
    return (
        _build_filed_result(task, response, response.body)
        if isinstance(response, CallSuccess)
        else classify_failure_with_quiet_period(task, response)
    )


async def close_duplicate_issues(task: WriteTask) -> SettleResult:
    """Close all but the first of the issues that repeated attempts of ``task`` have opened.

    They are closed because an App cannot delete issues.
    """
    if task.text is None:
        return FinalCheckResult()
    search = await _find_filed_issues(task)
    if not isinstance(search, CallSuccess):
        return postpone_or_give_up(task, search)
    duplicates = sorted(issue.number for issue in search.body)[1:]
    for number in duplicates:
        path = f"{build_repository_path(task)}/issues/{number}"
        response = await send_and_classify(task, Call(task.installation, "PATCH", path, body=CLOSE_AS_NOT_PLANNED))
        if not isinstance(response, CallSuccess):
            return postpone_or_give_up(task, response)
    return FinalCheckResult(len(duplicates))


async def _find_filed_issues(task: WriteTask) -> CallSuccess | PermanentRefusal | RetryLater:
    """Ask GitHub for the issues that ecos opened with the marker of ``task``."""

    def parse_marked_issues(body: Any) -> list[FetchedItem]:
        issues = parse_shape(body, list[RestIssue], "issues")
        own_issues = (issue for issue in issues if to_actor(issue.user).id == task.me)
        marker = build_reply_marker(task.id)
        return [convert_issue(issue) for issue in own_issues if find_marker(issue.body or "") == marker]

    call = listing.build_items_call(task.installation, task.repo)
    if (since := task.tries.unlogged or task.tries.first) is not None:
        call = listing.add_since_filter(call, Instant(since - MAX_CLOCK_SKEW_MS))
    return await fetch_pages_and_classify(task, call, parse_marked_issues)


def _build_filed_result(task: WriteTask, response: CallSuccess, issue: FetchedItem) -> WritePerformed:
    recheck_at = compute_settle_time(task, response.at)
    details = Details(IssueFiled(issue.number))
    return WritePerformed(
        response.status, request_id=response.request_id, settle_at=recheck_at, details=details, opened=issue
    )
