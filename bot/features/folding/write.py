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

MUTATION = (
    "mutation($id: ID!) {"
    " minimizeComment(input: {subjectId: $id, classifier: OUTDATED}) { clientMutationId } }"
)


@kind("minimize")
class Minimize(Action):
    item: IssueId
    comment: CommentId


async def minimize(task: Task) -> Result:
    assert isinstance(task.action, Minimize), "no other action is written here"
    call = Call(task.installation, "GET", comment_path(task, task.action.comment))
    meaning = await ask(task, call, partial(_node, task.me))
    if isinstance(meaning, Success):
        if meaning.body is None:
            return Performed(meaning.status, already=True)
        meaning = await mutate(task, MUTATION, id=meaning.body)
    match meaning:
        case Success():
            return Performed(meaning.status, request_id=meaning.request_id)
        case Denied(status=404 | 410):
            return Performed(meaning.status, already=True)
        case _:
            return failure(task, meaning)


def _node(me: UserId, body: Any) -> str | None:
    """The id of the comment in GraphQL; ``None`` if it is somebody else's, pinned, or hidden already."""
    comment = parse(body, ThreadComment, "a comment")
    if actor(comment.user).id != me or comment.pin is not None or comment.minimized is not None:
        return None
    if comment.node_id is None:
        raise unexpected("a comment", "it has no node_id")
    return comment.node_id


WRITE = WriteKind(
    action=Minimize,
    target=make_item_target("outdated"),
    urgency=Urgency.KEPT,
    late_duplicate=LateWriteHarm.NONE,
    perform=minimize,
    settle=send_again,
    describe=lambda action, log: (
        f"fold our comment {action.comment} of {log.format_item(action.item)}"
    ),
)
