"""Tracks which commands of a comment are mistakes, and what ecos removes once they are corrected. Pure."""

from collections.abc import Collection, Iterator
from hashlib import sha256

from bot.github.writes.task import Performed, Task
from bot.orchestrator.inputs.situation import ReadText
from bot.record.action import Action, React, Reaction, Reply, Unreact
from bot.record.comment import CommentKind, split_comment_id
from bot.record.link import Origin
from bot.state.model import State
from bot.vocabulary import CommentId, IssueId


def digest(origin: Origin, key: str) -> str:
    """Identifies a command of a text without its words."""
    return sha256(f"{origin.item}/{origin.comment}/{key}".encode()).hexdigest()[:16]


def mistaken(heard: ReadText, wrong: Collection[str], known: State) -> tuple[str, ...]:
    """The commands of a text that are mistakes now: the new ones in ``wrong``, and older ones that are still there."""
    origin = heard.incoming.origin
    old = before(origin, known)
    if heard.stands:  # Otherwise a newer version of the text has been checked already.
        old = old.intersection(digest(origin, key) for key in heard.keys)
    return tuple(sorted(old.union(wrong)))


def corrected_in(item: IssueId, state: State) -> Iterator[CommentId]:
    """The replies in the thread of ``item`` that explain nothing but mistakes which were corrected since."""
    for reply in state.spoken.get(item, ()):
        if reply.mistaken and not _standing(item, state).intersection(reply.mistaken):
            yield reply.comment


def unreact(origin: Origin, now: Collection[str], known: State) -> Iterator[Unreact]:
    """Remove the reaction that no longer applies after an edit."""
    wrong = before(origin, known)
    if bool(wrong) is not bool(now):
        for face in react(origin, Reaction.CONFUSED if wrong else Reaction.ROCKET):
            yield Unreact(face.item, face.comment, face.reaction)


def react(origin: Origin, reaction: Reaction) -> tuple[React, ...]:
    """The action that adds ``reaction``; none for a review, where GitHub's REST API has no reactions."""
    if origin.comment and split_comment_id(origin.comment)[0] is CommentKind.REVIEW:
        return ()
    return (React(origin.item, origin.comment or None, reaction),)


def outdated(action: Action, state: State) -> bool:
    """Whether ``action`` is a reply that only explains mistakes that were corrected since."""
    if not isinstance(action, Reply) or not action.mistaken:
        return False
    return not _standing(action.item, state).intersection(action.mistaken)


def needless(task: Task, state: State) -> Performed | None:
    """The receipt of a reply that was outdated before it was written."""
    if task.tries.uncertain or not outdated(task.action, state):
        return None
    return Performed(status=0, as_of=task.as_of, already=True)


def before(origin: Origin, known: State) -> frozenset[str]:
    """The commands of the text that were mistakes until now."""
    every = known.mistaken.get(origin.item, ())
    return frozenset(
        command for one in every if one.comment == origin.comment for command in one.commands
    )


def _standing(item: IssueId, state: State) -> frozenset[str]:
    """The commands in all comments of ``item`` that are mistakes now."""
    return frozenset(command for one in state.mistaken.get(item, ()) for command in one.commands)
