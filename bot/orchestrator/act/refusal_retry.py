"""Decides whether to retry a write that GitHub refused: only if a possible cause of the refusal has changed.

Pure. A refusal is stored with a digest of these causes: the repositories and the App's permissions there, the items,
and for a relation the words that state it and the relations beside it. So no webhook, sweep or restart alone leads to a
retry.
"""

from hashlib import sha256

from bot.github.writes.task import GivenUp, Performed, Task
from bot.orchestrator.act.write_table import row_of
from bot.record.payload import Refused
from bot.state.fold import refusals
from bot.state.model import State
from bot.vocabulary import IssueId

_PERHAPS_FOR_A_WHILE = (403, 404, 410)
"""Possibly temporary, such as a locked conversation: any event of the item allows a retry."""
_INVALID = 422


def refusal_of(task: Task, state: State, status: int) -> Refused:
    """The record that GitHub refused ``task`` with ``status``, with a digest of the relevant state."""
    return Refused(status, _read_set(task, state, status))


def still_refused(task: Task, state: State) -> bool:
    """Whether GitHub refused ``task``, and nothing that this may depend on has changed since."""
    before = refusals.find_last_refusal(state, task.action)
    if before is None or task.tries.uncertain:
        return False
    return refusal_of(task, state, before.status) == before


def left_undone(task: Task) -> Performed | GivenUp:
    """The result of a task that is still refused, without a call."""
    if row_of(task.action).grounds is not None:
        return Performed(status=0, as_of=task.as_of, already=True)
    return GivenUp(
        "GitHub refused it, and nothing that this may depend on has changed", uncertain=False
    )


def _read_set(task: Task, state: State, status: int) -> str:
    action = task.action
    grounds: list[object] = [task.present, task.text is None]
    grounds += [_place(item, state) for item in action.threads]
    besides = row_of(action).grounds
    if besides is not None:
        grounds += besides(action, state)
    elif status in _PERHAPS_FOR_A_WHILE:
        known = state.items.get(action.item)
        grounds += [known and known.updated_at]
    if status == _INVALID:
        grounds += [task.text, task.plan]
    return sha256(repr(grounds).encode()).hexdigest()[:16]


def _place(item: IssueId, state: State) -> object:
    """Where ``item`` is, the App's permissions there as far as its installation says, and the item's kind and state."""
    home = state.repositories.get(item.repo)
    known = state.items.get(item)
    at = home.installation if home is not None else None
    account = state.installations.get(at) if at is not None else None
    return home, account, known and (known.kind, known.state)
