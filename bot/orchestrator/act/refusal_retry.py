"""Decides whether to retry a write that GitHub refused: only if a possible cause of the refusal has changed.

This module is pure. A refusal is stored with a digest of these causes: the repositories and the App's
permissions there, the items, and for a relation the words that state it and the relations beside it. So no
webhook, sweep or restart alone leads to a retry.
"""

from hashlib import sha256

from bot.basics.vocabulary import IssueId
from bot.github.writes.task import GivenUp, WritePerformed, WriteTask
from bot.orchestrator.act.write_table import get_write_kind
from bot.record.action import DesiredStateAction
from bot.record.payload import PermanentWriteRefusal
from bot.state.fold import refusals
from bot.state.model import State

_POSSIBLY_TEMPORARY_STATUSES = (403, 404, 410)
"""The statuses of refusals that may be temporary, as for a locked conversation. Any event of the item allows
a retry.
"""
_INVALID_CONTENT_STATUS = 422


def build_refusal(task: WriteTask, state: State, status: int) -> PermanentWriteRefusal:
    """Return the record that GitHub refused ``task`` with ``status``, with a digest of the relevant state."""
    return PermanentWriteRefusal(status, _hash_refusal_grounds(task, state, status))


def is_still_refused(task: WriteTask, state: State) -> bool:
    """Return whether GitHub refused ``task``, and nothing that the refusal may depend on has changed since."""
    previous_refusal = refusals.find_last_refusal(state, task.action)
    if previous_refusal is None or task.tries.uncertain:
        return False
    return build_refusal(task, state, previous_refusal.status) == previous_refusal


def build_skipped_outcome(task: WriteTask) -> WritePerformed | GivenUp:
    """Return the outcome of a task that is skipped without a call, since GitHub would still refuse it."""
    if get_write_kind(task.action).refusal_inputs is not None:
        return WritePerformed(status=0, as_of=task.as_of, already=True)
    return GivenUp("GitHub refused it, and nothing that this may depend on has changed", uncertain=False)


def _hash_refusal_grounds(task: WriteTask, state: State, status: int) -> str:
    """Return a digest of everything that a refusal of ``task`` with ``status`` may depend on.

    The digest is made from ``repr``. If a class in it is renamed or gains a field, refused writes are tried once more.
    """
    action = task.action
    grounds: list[object] = [task.present, task.text is None]
    grounds += [_get_item_grounds(item, state) for item in action.affected_threads]
    list_extra_grounds = get_write_kind(action).refusal_inputs
    if list_extra_grounds is not None:
        grounds += list_extra_grounds(action, state)
    elif status in _POSSIBLY_TEMPORARY_STATUSES:
        snapshot = state.items.get(action.item)
        grounds += [snapshot and snapshot.updated_at]
    if status == _INVALID_CONTENT_STATUS:
        # A write that happens once is never retried, and its input may hold functions or the whole state.
        write_input = task.write_input if isinstance(action, DesiredStateAction) else None
        grounds += [task.text, write_input]
    return sha256(repr(grounds).encode()).hexdigest()[:16]


def _get_item_grounds(item: IssueId, state: State) -> object:
    """Return what a refusal may depend on for one item.

    That is its repository, the App's permissions there as far as its installation shows them, and the item's
    kind and state.
    """
    repository = state.repositories.get(item.repo)
    snapshot = state.items.get(item)
    installation = repository.installation if repository is not None else None
    account = state.installations.get(installation) if installation is not None else None
    return repository, account, snapshot and (snapshot.kind, snapshot.state)
