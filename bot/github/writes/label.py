"""Adds and removes a label. A label that a person added is left alone.

https://docs.github.com/rest/issues/labels
"""

from typing import Any
from urllib.parse import quote

from bot.basics.record import Record
from bot.github.objects import GitHubShape, extract_label_names, parse_shape
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, PermanentRefusal, RetryLater, postpone_or_give_up, send_and_classify
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.retry_timing import compute_settle_time
from bot.github.writes.task import FinalCheckResult, GivenUp, SettleResult, WritePerformed, WriteResult, WriteTask
from bot.record.payload import Done

_GONE_STATUSES = (404, 410)


class Label(Record):
    """The label that an action adds or removes, and a former label that ecos added and must now remove."""

    name: str | None
    former: str | None = None


def is_own_label_present(receipt: Done) -> bool | None:
    """Return whether ecos's label is on the item after ``receipt``. Return None, meaning "as before", if a
    person had added it.
    """
    if receipt.text is not None:
        return True
    return None if receipt.already else False


async def write_label(task: WriteTask) -> WriteResult:
    """Add or remove the task's label. The former label is removed first.

    The receipt's ``text`` is the label if ecos added it, and is absent if the label was removed. ``already``
    without a text means that a person had added the label, so ecos does not remove it later.
    """
    label = _get_label(task)
    if label.former is not None:
        removal = await _remove_label(task, label.former)
        if isinstance(removal, RetryLater) or (
            isinstance(removal, PermanentRefusal) and removal.status not in _GONE_STATUSES
        ):
            return postpone_or_give_up(task, removal)
        if label.name is None:
            return WritePerformed(200, as_of=task.as_of, request_id=removal.request_id)
    if label.name is None:
        return _give_up_without_label(task)
    if task.present:
        current_labels = await _fetch_labels(task)
        if isinstance(current_labels, PermanentRefusal | RetryLater):
            return postpone_or_give_up(task, current_labels)
        if _has_label(label.name, current_labels):
            return WritePerformed(
                200,
                text=label.name if task.tries.uncertain else None,
                as_of=task.as_of,
                already=True,
                settle_at=compute_settle_time(task, current_labels.at),
            )
    result = await _add_or_remove_label(task, label.name)
    if isinstance(result, RetryLater) or (
        isinstance(result, PermanentRefusal) and not _is_already_removed(task, result)
    ):
        return postpone_or_give_up(task, result)
    return WritePerformed(
        result.status,
        text=label.name if task.present else None,
        as_of=task.as_of,
        request_id=result.request_id,
        settle_at=compute_settle_time(task, result.at),
    )


async def settle_label(task: WriteTask) -> SettleResult:
    """Check the label once more after a write, and add or remove it again if a late write has undone the change."""
    label = _get_label(task).name
    if label is None:
        return _give_up_without_label(task)
    if task.present:
        current_labels = await _fetch_labels(task)
        if isinstance(current_labels, PermanentRefusal | RetryLater):
            return postpone_or_give_up(task, current_labels)
        if _has_label(label, current_labels):
            return FinalCheckResult()
    result = await _add_or_remove_label(task, label)
    match result:
        case CallSuccess():
            text = label if task.present else None
            return FinalCheckResult(rewritten=True, text=text, as_of=task.as_of)
        case PermanentRefusal() if _is_already_removed(task, result):
            return FinalCheckResult()
        case _:
            return postpone_or_give_up(task, result)


async def _fetch_labels(task: WriteTask) -> CallSuccess | PermanentRefusal | RetryLater:
    # Read the item itself and not the list of its labels, since lists lag behind.
    call = Call(task.installation, "GET", build_thread_path(task))
    return await send_and_classify(task, call, _parse_label_names)


class _LabeledIssue(GitHubShape):
    labels: list[object]


def _parse_label_names(body: Any) -> frozenset[str]:
    """Return the issue's label names without case, as GitHub compares them. Raises Outage if ``body`` is not
    an issue.
    """
    labels = parse_shape(body, _LabeledIssue, "an issue").labels
    return frozenset(name.casefold() for name in extract_label_names(labels))


def _has_label(label: str, current_labels: CallSuccess) -> bool:
    return label.casefold() in current_labels.body


async def _add_or_remove_label(task: WriteTask, label: str) -> CallSuccess | PermanentRefusal | RetryLater:
    if not task.present:
        return await _remove_label(task, label)
    labels = f"{build_thread_path(task)}/labels"
    return await send_and_classify(task, Call(task.installation, "POST", labels, body={"labels": [label]}))


async def _remove_label(task: WriteTask, label: str) -> CallSuccess | PermanentRefusal | RetryLater:
    path = f"{build_thread_path(task)}/labels/{quote(label, safe='')}"
    return await send_and_classify(task, Call(task.installation, "DELETE", path))


def _is_already_removed(task: WriteTask, denied: PermanentRefusal) -> bool:
    """Return whether the task removes a label and the refusal means that the label is gone already."""
    return not task.present and denied.status in _GONE_STATUSES


def _get_label(task: WriteTask) -> Label:
    assert isinstance(task.write_input, Label), "no other aspect is written here"
    return task.write_input


def _give_up_without_label(task: WriteTask) -> GivenUp:
    """Give the action up because it has no label. The policy may have dropped its label since the action was
    decided.
    """
    return GivenUp("ecosystem.yml names no label", task.tries.uncertain)
