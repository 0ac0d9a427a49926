"""Performs writes that consist of one idempotent call, which is the input of their task, and GraphQL mutations."""

from typing import Any

from bot.basics.errors import Outage
from bot.github.error_message import format_one_line
from bot.github.objects import GitHubShape, parse_shape
from bot.github.port import GRAPHQL_PATH, Call
from bot.github.writes.classify import (
    MAX_REASON_LENGTH,
    CallResult,
    CallSuccess,
    PermanentRefusal,
    postpone_or_give_up,
    send_and_classify,
)
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.retry_timing import compute_settle_time
from bot.github.writes.task import FinalCheckResult, SettleResult, WritePerformed, WriteResult, WriteTask


def build_close_issue_call(task: WriteTask) -> Call:
    """Return the call that closes the task's issue as completed."""
    body = {"state": "closed", "state_reason": "completed"}
    return Call(task.installation, "PATCH", build_thread_path(task), body=body)


def skip_if_no_call(task: WriteTask) -> WritePerformed | None:
    """Return an "already done" result if the task has no call to send, and None otherwise."""
    return WritePerformed(0, as_of=task.as_of, already=True) if task.write_input is None else None


async def send_prepared_call(task: WriteTask, *, needs_recheck: bool = False) -> WriteResult:
    """Send the call in ``task.write_input``, and return the result.

    Set ``needs_recheck`` if an earlier attempt that takes effect late would do harm. The result then asks for
    one more check afterwards.
    """
    assert isinstance(task.write_input, Call)
    response = await send_and_classify(task, task.write_input)
    if not isinstance(response, CallSuccess):
        return postpone_or_give_up(task, response)
    recheck_at = compute_settle_time(task, response.at) if needs_recheck else None
    return WritePerformed(response.status, as_of=task.as_of, request_id=response.request_id, settle_at=recheck_at)


async def resend_prepared_call(task: WriteTask) -> SettleResult:
    """Settle a write by sending the task's call once more, if it has one."""
    result = await send_prepared_call(task) if task.write_input else None
    return FinalCheckResult() if result is None or isinstance(result, WritePerformed) else result


GRAPHQL_ERROR_MESSAGE = "GraphQL answered with an error"
_REST_STATUS_BY_PERMANENT_ERROR = {"FORBIDDEN": 403, "INSUFFICIENT_SCOPES": 403, "NOT_FOUND": 404, "UNPROCESSABLE": 422}
"""The types of GraphQL errors that GitHub would repeat on a retry, each with its equivalent status in REST."""


class _GraphqlError(GitHubShape):
    type: str | None = None
    message: str = ""

    @property
    def reason(self) -> str:
        return format_one_line(f"{self.type or ''} {self.message}")[:MAX_REASON_LENGTH]


class _MutationResponse(GitHubShape):
    errors: list[_GraphqlError] | None = None


async def send_mutation(task: WriteTask, query: str, **variables: str) -> CallResult:
    """Send a GraphQL mutation, and classify GitHub's answer.

    GraphQL reports errors with the status 200. A temporary error, such as a rate limit, is treated as an
    outage.

    https://docs.github.com/graphql/guides/forming-calls-with-graphql
    """
    call = Call(task.installation, "POST", GRAPHQL_PATH, body={"query": query, "variables": variables})
    response = await send_and_classify(task, call, _find_permanent_error)
    if isinstance(response, CallSuccess) and response.body is not None:
        reason = f"GraphQL refused it: {response.body.reason}"
        return PermanentRefusal(
            _REST_STATUS_BY_PERMANENT_ERROR[response.body.type], reason, response.at, response.request_id
        )
    return response


def _find_permanent_error(body: Any) -> _GraphqlError | None:
    """Return the first permanent error in a mutation's response, or None if it reports no errors.

    Raises Outage if it reports only other errors.
    """
    errors = parse_shape(body, _MutationResponse, "a mutation").errors
    if errors is None:
        return None
    for error in errors:
        if error.type in _REST_STATUS_BY_PERMANENT_ERROR:
            return error
    raise Outage(f"{GRAPHQL_ERROR_MESSAGE}: {errors[0].reason}" if errors else GRAPHQL_ERROR_MESSAGE)
