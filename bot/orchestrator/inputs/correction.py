"""Tracks which commands of a comment are mistakes, and what ecos removes once they are corrected.

All functions are pure.
"""

from collections.abc import Collection, Iterator
from hashlib import sha256

from bot.basics.vocabulary import CommentId, IssueId
from bot.github.writes.task import WritePerformed, WriteTask
from bot.orchestrator.inputs.situation import TextUpdate
from bot.record.action import Action, React, Reaction, Reply, Unreact
from bot.record.comment import CommentKind, split_comment_id
from bot.record.link import Origin
from bot.state.model import State


def compute_command_digest(origin: Origin, key: str) -> str:
    """Return a short hash that identifies a command within a text without revealing its words."""
    return sha256(f"{origin.item}/{origin.comment}/{key}".encode()).hexdigest()[:16]


def list_current_mistakes(update: TextUpdate, new_mistakes: Collection[str], state: State) -> tuple[str, ...]:
    """Return the digests of the commands in a text that are mistakes now.

    These are ``new_mistakes``, and the older mistakes that the text still contains.
    """
    origin = update.incoming.origin
    old_mistakes = get_recorded_mistakes(origin, state)
    if update.stands:  # Otherwise a newer version of the text has been checked already.
        old_mistakes = old_mistakes.intersection(compute_command_digest(origin, key) for key in update.keys)
    return tuple(sorted(old_mistakes.union(new_mistakes)))


def find_obsolete_replies(item: IssueId, state: State) -> Iterator[CommentId]:
    """Yield the replies in the thread of ``item`` that only explain mistakes which have since been corrected."""
    for reply in state.posted_replies.get(item, ()):
        if reply.mistaken and not _get_thread_mistakes(item, state).intersection(reply.mistaken):
            yield reply.comment


def remove_outdated_reaction(origin: Origin, current_mistakes: Collection[str], state: State) -> Iterator[Unreact]:
    """Yield the action that removes ecos's earlier reaction, if it no longer applies after an edit."""
    old_mistakes = get_recorded_mistakes(origin, state)
    if bool(old_mistakes) is not bool(current_mistakes):
        for reaction_action in add_reaction(origin, Reaction.CONFUSED if old_mistakes else Reaction.ROCKET):
            yield Unreact(reaction_action.item, reaction_action.comment, reaction_action.reaction)


def add_reaction(origin: Origin, reaction: Reaction) -> tuple[React, ...]:
    """Return the action that adds ``reaction`` to the text at ``origin``.

    A review gets no action, since GitHub's REST API has no reactions for reviews.
    """
    if origin.comment and split_comment_id(origin.comment)[0] is CommentKind.REVIEW:
        return ()
    return (React(origin.item, origin.comment or None, reaction),)


def is_obsolete_reply(action: Action, state: State) -> bool:
    """Return whether ``action`` is a reply that only explains mistakes which have since been corrected."""
    if not isinstance(action, Reply) or not action.mistaken:
        return False
    return not _get_thread_mistakes(action.item, state).intersection(action.mistaken)


def skip_obsolete_reply(task: WriteTask, state: State) -> WritePerformed | None:
    """Return a receipt that marks ``task`` as done if its reply became obsolete before it was written, or else None."""
    if task.tries.uncertain or not is_obsolete_reply(task.action, state):
        return None
    return WritePerformed(status=0, as_of=task.as_of, already=True)


def get_recorded_mistakes(origin: Origin, state: State) -> frozenset[str]:
    """Return the digests of the commands in the text at ``origin`` that were mistakes until now."""
    records = state.mistaken_commands.get(origin.item, ())
    return frozenset(command for record in records if record.comment == origin.comment for command in record.commands)


def _get_thread_mistakes(item: IssueId, state: State) -> frozenset[str]:
    """Return the digests of the commands in all comments of ``item`` that are mistakes now."""
    return frozenset(command for record in state.mistaken_commands.get(item, ()) for command in record.commands)
