"""Adds or removes a reaction. GitHub keeps at most one of a kind for each user, so this is idempotent.

An older GitHub Enterprise Server, or a comment that was deleted meanwhile, answers 404: then the reaction is given up.

https://docs.github.com/rest/reactions/reactions
"""

from typing import Any

from bot.errors import BrokenInvariant
from bot.github.objects import parse
from bot.github.port import Call
from bot.github.thumbs import Reaction
from bot.github.writes.classify import Denied, Success, ask, failure
from bot.github.writes.own_comments import comment_path, thread_path
from bot.github.writes.task import Performed, Result, Task
from bot.record.action import React, Unreact
from bot.vocabulary import CommentId


async def reaction(task: Task) -> Result:
    action = task.action
    if not isinstance(action, React):
        raise BrokenInvariant(f"{task.id} is no reaction")
    body = {"content": action.reaction.value}
    call = Call(task.installation, "POST", _path(task, action.comment), body=body)
    meaning = await ask(task, call)
    if not isinstance(meaning, Success):
        return failure(task, meaning)
    return Performed(meaning.status, already=meaning.status == 200, request_id=meaning.request_id)


async def unreaction(task: Task) -> Result:
    """Take back a reaction. GitHub deletes one by its id, so it is looked up first."""
    action = task.action
    if not isinstance(action, Unreact):
        raise BrokenInvariant(f"{task.id} takes back no reaction")

    def ours(body: Any) -> list[int]:
        reactions = parse(body, list[Reaction], "reactions")
        return [given.id for given in reactions if given.user and given.user.id == task.me]

    path = _path(task, action.comment)
    query = (("content", action.reaction.value), ("per_page", "100"))
    seen = await ask(task, Call(task.installation, "GET", path, query), ours)
    if not isinstance(seen, Success):
        return failure(task, seen)
    if not seen.body:
        return Performed(seen.status, already=True)
    gone = await ask(task, Call(task.installation, "DELETE", f"{path}/{seen.body[0]}"))
    match gone:
        case Success():
            return Performed(gone.status, request_id=gone.request_id)
        case Denied(status=404):
            return Performed(gone.status, already=True)
        case _:
            return failure(task, gone)


def _path(task: Task, comment: CommentId | None) -> str:
    place = thread_path(task) if comment is None else comment_path(task, comment)
    return f"{place}/reactions"
