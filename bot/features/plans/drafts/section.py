"""Writes, replaces or removes one of ecos's sections in an issue's body. The rest of the body is left unchanged.

A section that a person edited or removed belongs to that person: only a text that a person approved replaces it. If the
section does not fit into the body, one notice in the thread says so.
"""

from copy import replace

from bot.basics.record import Record
from bot.features.plans.drafts.details import SectionEnd, SectionEnded
from bot.github.writes.classify import CallSuccess, postpone_or_give_up
from bot.github.writes.issue_body import MAX_BODY_CODE_POINTS, fetch_issue_body, write_issue_body
from bot.github.writes.reply import post_reply, settle_reply
from bot.github.writes.retry_timing import compute_settle_time
from bot.github.writes.task import FinalCheckResult, GivenUp, SettleResult, WritePerformed, WriteResult, WriteTask
from bot.record.action import RefreshItemAspect
from bot.record.detail import Details
from bot.text.section import SectionContent, SectionPlacementError, find_section, hash_section_content, set_section


class SectionWriteInput(Record):
    """What the write of a section needs to know from the state, besides the text."""

    wrote: str | None = None
    """The digest of the section's text when ecos last wrote it."""
    by_hand: bool = False
    """Whether a person approved exactly this text."""
    notice: str | None = None
    """The comment to post if the section does not fit. It is None once that comment has been posted."""


class BodyTooLong(SectionPlacementError):
    """Raised when the issue's body would be longer than GitHub allows."""


def place_section(body: str, name: str, text: str | None) -> str:
    """Return ``body`` with ``text`` as its section ``name``, or without that section if ``text`` is None.

    Raises Unplaceable if the section would not be found there again, or if the body would be too long.
    """
    new_body = set_section(body, name, text)
    if text is None:
        return new_body
    new_section = find_section(new_body, name)
    if (
        new_section is None
        or not new_section.intact
        or hash_section_content(new_section.content) != hash_section_content(text)
    ):
        raise SectionPlacementError("it would not be found again there")
    if len(new_body) > MAX_BODY_CODE_POINTS:
        raise BodyTooLong(f"the body would be longer than GitHub's {MAX_BODY_CODE_POINTS} characters")
    return new_body


async def write_section(task: WriteTask) -> WriteResult:
    """Write ``task.text`` into its section of the issue's body on GitHub, or remove the section if there is no text.

    The receipt's ``text`` is the digest of the section, or None if the section was removed.
    """
    current = await fetch_issue_body(task)
    if not isinstance(current, CallSuccess):
        return postpone_or_give_up(task, current)
    if not _may_write_section(task, find_section(current.body, _get_section_name(task))):
        return WritePerformed(200, as_of=task.as_of, already=True, details=_make_outcome_details(SectionEnd.THEIRS))
    try:
        new_body = place_section(current.body, _get_section_name(task), task.text)
    except SectionPlacementError as error:
        return await _post_does_not_fit_notice(task, f"no section: {error}")
    end = SectionEnd.GONE if task.text is None else SectionEnd.WRITTEN
    is_unchanged = new_body == current.body
    written = current if is_unchanged else await write_issue_body(task, new_body)
    if not isinstance(written, CallSuccess):
        return postpone_or_give_up(task, written)
    return WritePerformed(
        written.status,
        text=_digest_task_text(task),
        as_of=task.as_of,
        already=is_unchanged,
        request_id=None if is_unchanged else written.request_id,
        settle_at=compute_settle_time(task, written.at),
        details=_make_outcome_details(end),
    )


async def settle_section(task: WriteTask) -> SettleResult:
    """Read the section again, and rewrite it if an earlier write arrived late and replaced it.

    A section that a person has edited or removed since is left alone.
    """
    if task.comment is not None:  # Only the notice that the section does not fit was written.
        return await settle_reply(task)
    current = await fetch_issue_body(task)
    if not isinstance(current, CallSuccess):
        return postpone_or_give_up(task, current)
    current_section = find_section(current.body, _get_section_name(task))
    if (
        current_section is None
        or not current_section.intact
        or hash_section_content(current_section.content) == _digest_task_text(task)
    ):
        return FinalCheckResult()
    try:
        new_body = place_section(current.body, _get_section_name(task), task.text)
    except SectionPlacementError as error:
        return GivenUp(f"no section: {error}", task.tries.uncertain)
    written = await write_issue_body(task, new_body)
    if not isinstance(written, CallSuccess):
        return postpone_or_give_up(task, written)
    return FinalCheckResult(rewritten=True, text=_digest_task_text(task), as_of=task.as_of)


def _may_write_section(task: WriteTask, current_section: SectionContent | None) -> bool:
    """Return whether ecos may write the section: it is unchanged since the last write, or a person approved
    the new text.
    """
    write_input = _get_write_input(task)
    if current_section is None:
        return write_input.by_hand or task.text is None or write_input.wrote is None
    if write_input.by_hand or hash_section_content(current_section.content) in (
        write_input.wrote,
        _digest_task_text(task),
    ):
        return True
    # An earlier attempt of this write may have left a text that came from another state.
    return task.tries.uncertain and current_section.intact


async def _post_does_not_fit_notice(task: WriteTask, reason: str) -> WriteResult:
    """Post the notice that the section does not fit, unless it was posted before. The body stays unchanged."""
    notice = _get_write_input(task).notice
    if notice is None:
        result: WriteResult = WritePerformed(200, as_of=task.as_of, already=True)
    else:
        result = await post_reply(replace(task, text=notice))
    if not isinstance(result, WritePerformed):
        return result
    return replace(result, text=None, details=_make_outcome_details(SectionEnd.UNPLACED), refusal=reason)


def _make_outcome_details(end: SectionEnd) -> Details:
    """Return the details for a receipt that says how the write of the section ended."""
    return Details(SectionEnded(end))


def _get_section_name(task: WriteTask) -> str:
    assert isinstance(task.action, RefreshItemAspect), "no other action is written here"
    return task.action.aspect


def _get_write_input(task: WriteTask) -> SectionWriteInput:
    assert isinstance(task.write_input, SectionWriteInput), "no other aspect is written here"
    return task.write_input


def _digest_task_text(task: WriteTask) -> str | None:
    return None if task.text is None else hash_section_content(task.text)
