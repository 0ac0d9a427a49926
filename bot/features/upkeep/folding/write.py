"""Hides a reply as outdated. GitHub keeps its text, and shows it at a click. Only GraphQL offers this.

https://docs.github.com/graphql/reference/mutations#minimizecomment
"""

from functools import partial
from typing import Any

from bot.basics.vocabulary import CommentId, IssueId, UserId
from bot.github.objects import build_unexpected_answer_error, parse_shape, to_actor
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, PermanentRefusal, postpone_or_give_up, send_and_classify
from bot.github.writes.own_comments import ThreadComment, build_comment_path
from bot.github.writes.single_call import resend_prepared_call, send_mutation
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.record.action import Action
from bot.record.kind import kind

MINIMIZE_MUTATION = (
    "mutation($id: ID!) { minimizeComment(input: {subjectId: $id, classifier: OUTDATED}) { clientMutationId } }"
)


@kind("minimize")
class MinimizeComment(Action):
    """The action that hides a comment of ecos as outdated."""

    item: IssueId
    comment: CommentId

    @classmethod
    def define_write(cls) -> WriteKind[MinimizeComment]:
        return WriteKind(
            action=cls,
            target=make_item_target("outdated"),
            priority=WritePriority.KEPT,
            late_write_harm=LateWriteHarm.NONE,
            perform=minimize_comment,
            settle=resend_prepared_call,
            describe=lambda action, log: f"fold our comment {action.comment} of {log.format_item(action.item)}",
        )


async def minimize_comment(task: WriteTask) -> WriteResult:
    """Hide a comment of ecos on GitHub as outdated, unless it is gone, pinned or hidden already."""
    assert isinstance(task.action, MinimizeComment), "no other action is written here"
    call = Call(task.installation, "GET", build_comment_path(task, task.action.comment))
    response = await send_and_classify(task, call, partial(_parse_hideable_node_id, task.me))
    if isinstance(response, CallSuccess):
        if response.body is None:
            return WritePerformed(response.status, already=True)
        response = await send_mutation(task, MINIMIZE_MUTATION, id=response.body)
    match response:
        case CallSuccess():
            return WritePerformed(response.status, request_id=response.request_id)
        case PermanentRefusal(status=404 | 410):
            return WritePerformed(response.status, already=True)
        case _:
            return postpone_or_give_up(task, response)


def _parse_hideable_node_id(own_user: UserId, body: Any) -> str | None:
    """Return the comment's GraphQL id, or ``None`` if the comment is somebody else's, pinned, or hidden already."""
    comment = parse_shape(body, ThreadComment, "a comment")
    if to_actor(comment.user).id != own_user or comment.pin is not None or comment.minimized is not None:
        return None
    if comment.node_id is None:
        raise build_unexpected_answer_error("a comment", "it has no node_id")
    return comment.node_id
