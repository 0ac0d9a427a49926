"""Builds write tasks and comments, and drives one attempt against the simulated GitHub."""

from collections.abc import Coroutine
from typing import Any

from bot.basics.vocabulary import CommentId
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.github.port import Call, GitHubAnswer
from bot.github.writes.task import TimedOutcome, WriteTask
from bot.lab.sandbox.acts import Comment
from bot.record.action import RefreshItemAspect, Reply
from bot.record.message import HelpShown
from tests.github.virtual import REPOSITORY_NAME, ActionHarness

TEXT, OTHER = "What was asked", "Something else"


def build_reply_task(stage: ActionHarness, **more: Any) -> WriteTask:
    """Return a task that posts a reply. ``more`` overrides fields of the task."""
    return stage.task(Reply(stage.item, (HelpShown(),)), **{"text": TEXT} | more)


def build_roll_up_task(stage: ActionHarness, **more: Any) -> WriteTask:
    """Return a task that brings the roll-up up to date. ``more`` overrides fields of the task."""
    return stage.task(RefreshItemAspect(stage.item, ROLL_UP_ASPECT), **{"text": TEXT} | more)


def comment_as_person(stage: ActionHarness, body: str) -> CommentId:
    """Post a comment as Anna, and return its id."""
    return CommentId(stage.world.act(Comment("anna", REPOSITORY_NAME, 29, body), stage.now).id)


def comment_as_app(stage: ActionHarness, body: str) -> CommentId:
    """Post a comment as the App, without a task, and return its id."""
    path = "/repos/gerivdb/WAZAA/issues/29/comments"
    heard = stage.send(Call(stage.installation, "POST", path, body={"body": body}))
    assert isinstance(heard.outcome, GitHubAnswer)
    return CommentId(heard.outcome.body["id"])


def run_attempt(stage: ActionHarness, performance: Coroutine[Call, TimedOutcome | None, Any]) -> Any:
    """Drive one attempt against the simulated GitHub, without crashes, and return its result."""
    stage.calls.clear()
    try:
        call = performance.send(None)
        while True:
            call = performance.send(stage.send(call))
    except StopIteration as end:
        return end.value


def list_http_methods(stage: ActionHarness) -> list[str]:
    """Return the HTTP methods of the requests that were recorded since the last attempt began."""
    return [call.method for call in stage.calls]
