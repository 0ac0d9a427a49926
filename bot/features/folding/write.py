"""Hides a reply as outdated. GitHub keeps its text, and shows it at a click. Only GraphQL offers this.

https://docs.github.com/graphql/reference/mutations#minimizecomment
"""

from functools import partial
from typing import Any

from bot.github.objects import actor, parse, unexpected
from bot.github.port import Call
from bot.github.writes.classify import Denied, Success, ask, failure
from bot.github.writes.own_comments import ThreadComment, comment_path
from bot.github.writes.planned import mutate, send_again
from bot.github.writes.task import Performed, Result, Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.record.action import Action
from bot.record.kind import kind
from bot.vocabulary import CommentId, IssueId, UserId

MINIMIZE_MUTATION = (
    "mutation($id: ID!) {"
    " minimizeComment(input: {subjectId: $id, classifier: OUTDATED}) { clientMutationId } }"
)


@kind("minimize")
class Minimize(Action):
    """The action that hides a comment of ecos as outdated."""

    item: IssueId
    comment: CommentId


async def minimize_comment(task: Task) -> Result:
    """Hide a comment of ecos on GitHub as outdated, unless it is gone, pinned or hidden already."""
    assert isinstance(task.action, Minimize), "no other action is written here"
    call = Call(task.installation, "GET", comment_path(task, task.action.comment))
    response = await ask(task, call, partial(_parse_hideable_node_id, task.me))
    if isinstance(response, Success):
        if response.body is None:
            return Performed(response.status, already=True)
        response = await mutate(task, MINIMIZE_MUTATION, id=response.body)
    match response:
        case Success():
            return Performed(response.status, request_id=response.request_id)
        case Denied(status=404 | 410):
            return Performed(response.status, already=True)
        case _:
            return failure(task, response)


def _parse_hideable_node_id(own_user: UserId, body: Any) -> str | None:
    """Return the comment's GraphQL id, or ``None`` if the comment is somebody else's, pinned, or hidden already."""
    comment = parse(body, ThreadComment, "a comment")
    if (
        actor(comment.user).id != own_user
        or comment.pin is not None
        or comment.minimized is not None
    ):
        return None
    if comment.node_id is None:
        raise unexpected("a comment", "it has no node_id")
    return comment.node_id


WRITE = WriteKind(
    action=Minimize,
    target=make_item_target("outdated"),
    urgency=Urgency.KEPT,
    late_duplicate=LateWriteHarm.NONE,
    perform=minimize_comment,
    settle=send_again,
    describe=lambda action, log: (
        f"fold our comment {action.comment} of {log.format_item(action.item)}"
    ),
)
