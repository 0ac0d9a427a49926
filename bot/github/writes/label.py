"""Adds and removes a label. A label that a person added is left alone.

https://docs.github.com/rest/issues/labels
"""

from typing import Any
from urllib.parse import quote

from bot.frozen import dataclass
from bot.github.objects import Shape, label_names, parse
from bot.github.port import Call
from bot.github.writes.classify import Denied, Later, Success, ask, failure
from bot.github.writes.own_comments import thread_path
from bot.github.writes.repetition import settle_at
from bot.github.writes.task import GivenUp, Performed, Result, Settled, Settlement, Task
from bot.record.payload import Done

_GONE = (404, 410)


@dataclass(frozen=True, slots=True)
class Label:
    """The label that is wanted, and a former one that ecos added and must remove."""

    name: str | None
    former: str | None = None


def stands(done: Done) -> bool | None:
    """Whether ecos's label is there after a receipt; ``None`` (as before) if a person had added it."""
    if done.text is not None:
        return True
    return None if done.already else False


async def write_label(task: Task) -> Result:
    """Add the label, or remove it; the former one is removed first.

    The receipt's ``text`` is the label if ecos added it, absent if it was removed. ``already`` without text: a person
    had added it, so ecos does not remove it later.
    """
    label = _label(task)
    if label.former is not None:
        gone = await _take_off(task, label.former)
        if isinstance(gone, Later) or (isinstance(gone, Denied) and gone.status not in _GONE):
            return failure(task, gone)
        if label.name is None:
            return Performed(200, as_of=task.as_of, request_id=gone.request_id)
    if label.name is None:
        return _nameless(task)
    if task.present:
        seen = await _look(task)
        if isinstance(seen, Denied | Later):
            return failure(task, seen)
        if _carries(label.name, seen):
            return Performed(
                200,
                text=label.name if task.tries.uncertain else None,
                as_of=task.as_of,
                already=True,
                settle_at=settle_at(task, seen.at),
            )
    meaning = await _write(task, label.name)
    if isinstance(meaning, Later) or (isinstance(meaning, Denied) and not _is_off(task, meaning)):
        return failure(task, meaning)
    return Performed(
        meaning.status,
        text=label.name if task.present else None,
        as_of=task.as_of,
        request_id=meaning.request_id,
        settle_at=settle_at(task, meaning.at),
    )


async def settle_label(task: Task) -> Settlement:
    """Repair what a late write has undone."""
    label = _label(task).name
    if label is None:
        return _nameless(task)
    if task.present:
        seen = await _look(task)
        if isinstance(seen, Denied | Later):
            return failure(task, seen)
        if _carries(label, seen):
            return Settled()
    meaning = await _write(task, label)
    match meaning:
        case Success():
            text = label if task.present else None
            return Settled(rewritten=True, text=text, as_of=task.as_of)
        case Denied() if _is_off(task, meaning):
            return Settled()
        case _:
            return failure(task, meaning)


async def _look(task: Task) -> Success | Denied | Later:
    # Read the item itself and not the list of its labels, since lists lag behind.
    call = Call(task.installation, "GET", thread_path(task))
    return await ask(task, call, _read_labels)


class _Issue(Shape):
    labels: list[object]


def _read_labels(body: Any) -> frozenset[str]:
    """Names without case, as GitHub compares them. Raises Outage if ``body`` is no issue."""
    labels = parse(body, _Issue, "an issue").labels
    return frozenset(name.casefold() for name in label_names(labels))


def _carries(label: str, seen: Success) -> bool:
    return label.casefold() in seen.body


async def _write(task: Task, label: str) -> Success | Denied | Later:
    if not task.present:
        return await _take_off(task, label)
    labels = f"{thread_path(task)}/labels"
    return await ask(task, Call(task.installation, "POST", labels, body={"labels": [label]}))


async def _take_off(task: Task, label: str) -> Success | Denied | Later:
    path = f"{thread_path(task)}/labels/{quote(label, safe='')}"
    return await ask(task, Call(task.installation, "DELETE", path))


def _is_off(task: Task, denied: Denied) -> bool:
    return not task.present and denied.status in _GONE


def _label(task: Task) -> Label:
    assert isinstance(task.plan, Label), "no other aspect is written here"
    return task.plan


def _nameless(task: Task) -> GivenUp:
    """The policy may have dropped its label since the action was decided."""
    return GivenUp("the policy names no label", task.tries.uncertain)
