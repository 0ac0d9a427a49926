"""Adds or removes a reaction. GitHub keeps at most one of a kind for each user, so this is idempotent.

An older GitHub Enterprise Server, or a comment that was deleted meanwhile, answers 404: then the reaction is given up.

https://docs.github.com/rest/reactions/reactions
"""

from typing import Any

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import CommentId
from bot.github.objects import parse_shape
from bot.github.port import Call
from bot.github.thumbs import GitHubReaction
from bot.github.writes.classify import CallSuccess, PermanentRefusal, postpone_or_give_up, send_and_classify
from bot.github.writes.own_comments import build_comment_path, build_thread_path
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.record.action import React, Unreact


async def add_reaction(task: WriteTask) -> WriteResult:
    """Add the reaction of the task's ``React`` action to an item or a comment."""
    action = task.action
    if not isinstance(action, React):
        raise BrokenInvariant(f"{task.id} is no reaction")
    body = {"content": action.reaction.value}
    call = Call(task.installation, "POST", _build_reactions_path(task, action.comment), body=body)
    response = await send_and_classify(task, call)
    if not isinstance(response, CallSuccess):
        return postpone_or_give_up(task, response)
    return WritePerformed(response.status, already=response.status == 200, request_id=response.request_id)


async def remove_reaction(task: WriteTask) -> WriteResult:
    """Remove the reaction by ecos that the task's ``Unreact`` action names.

    GitHub deletes a reaction by its id, so the id is looked up first.
    """
    action = task.action
    if not isinstance(action, Unreact):
        raise BrokenInvariant(f"{task.id} takes back no reaction")

    def parse_own_reaction_ids(body: Any) -> list[int]:
        reactions = parse_shape(body, list[GitHubReaction], "reactions")
        return [
            listed_reaction.id
            for listed_reaction in reactions
            if listed_reaction.user and listed_reaction.user.id == task.me
        ]

    path = _build_reactions_path(task, action.comment)
    query = (("content", action.reaction.value), ("per_page", "100"))
    lookup = await send_and_classify(task, Call(task.installation, "GET", path, query), parse_own_reaction_ids)
    if not isinstance(lookup, CallSuccess):
        return postpone_or_give_up(task, lookup)
    if not lookup.body:
        return WritePerformed(lookup.status, already=True)
    deletion = await send_and_classify(task, Call(task.installation, "DELETE", f"{path}/{lookup.body[0]}"))
    match deletion:
        case CallSuccess():
            return WritePerformed(deletion.status, request_id=deletion.request_id)
        case PermanentRefusal(status=404):
            return WritePerformed(deletion.status, already=True)
        case _:
            return postpone_or_give_up(task, deletion)


def _build_reactions_path(task: WriteTask, comment: CommentId | None) -> str:
    parent_path = build_thread_path(task) if comment is None else build_comment_path(task, comment)
    return f"{parent_path}/reactions"
