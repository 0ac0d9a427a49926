"""Writes, replaces or removes one of ecos's sections in an issue's body. The rest of the body is left unchanged.

A section that a person edited or removed belongs to that person: only a text that a person approved replaces it. If the
section does not fit into the body, one notice in the thread says so.
"""

from dataclasses import replace

from bot.features.drafts.facts import SectionEnd, SectionEnded
from bot.frozen import dataclass
from bot.github.writes.classify import Success, failure
from bot.github.writes.issue_body import BODY_LIMIT, read_body, write_body
from bot.github.writes.repetition import settle_at
from bot.github.writes.reply import reply, settle_reply
from bot.github.writes.task import GivenUp, Performed, Result, Settled, Settlement, Task
from bot.record.action import Refresh
from bot.record.detail import Details
from bot.text.section import Standing, Unplaceable, digest, section_in, with_section


@dataclass(frozen=True, slots=True)
class Plan:
    """``wrote``: the digest of the section's text when it was written last. ``by_hand``: a person approved exactly this
    text. ``notice``: what to write in the thread if the section does not fit; absent once that was written.
    """

    wrote: str | None = None
    by_hand: bool = False
    notice: str | None = None


class TooLong(Unplaceable):
    """The body would be longer than GitHub allows."""


def placed(body: str, name: str, text: str | None) -> str:
    """``body`` with ``text`` as its section ``name``. Raises Unplaceable if it would not be found there again."""
    whole = with_section(body, name, text)
    if text is None:
        return whole
    stands = section_in(whole, name)
    if stands is None or not stands.intact or digest(stands.content) != digest(text):
        raise Unplaceable("it would not be found again there")
    if len(whole) > BODY_LIMIT:
        raise TooLong(f"the body would be longer than GitHub's {BODY_LIMIT} characters")
    return whole


async def section(task: Task) -> Result:
    """Write ``task.text`` into the section, or remove it. The receipt's ``text`` is its digest, absent if removed."""
    seen = await read_body(task)
    if not isinstance(seen, Success):
        return failure(task, seen)
    if not _ours(task, section_in(seen.body, _name(task))):
        return Performed(200, as_of=task.as_of, already=True, details=_ended(SectionEnd.THEIRS))
    try:
        wanted = placed(seen.body, _name(task), task.text)
    except Unplaceable as refused:
        return await _refused(task, f"no section: {refused}")
    end = SectionEnd.GONE if task.text is None else SectionEnd.WRITTEN
    already = wanted == seen.body
    written = seen if already else await write_body(task, wanted)
    if not isinstance(written, Success):
        return failure(task, written)
    return Performed(
        written.status,
        text=_digest(task),
        as_of=task.as_of,
        already=already,
        request_id=None if already else written.request_id,
        settle_at=settle_at(task, written.at),
        details=_ended(end),
    )


async def settle_section(task: Task) -> Settlement:
    """Repair what a late write has undone. A section that a person has edited or removed since is left alone."""
    if task.comment is not None:  # Only the notice that the section does not fit was written.
        return await settle_reply(task)
    seen = await read_body(task)
    if not isinstance(seen, Success):
        return failure(task, seen)
    standing = section_in(seen.body, _name(task))
    if standing is None or not standing.intact or digest(standing.content) == _digest(task):
        return Settled()
    try:
        wanted = placed(seen.body, _name(task), task.text)
    except Unplaceable as refused:
        return GivenUp(f"no section: {refused}", task.tries.uncertain)
    written = await write_body(task, wanted)
    if not isinstance(written, Success):
        return failure(task, written)
    return Settled(rewritten=True, text=_digest(task), as_of=task.as_of)


def _ours(task: Task, standing: Standing | None) -> bool:
    """Whether ecos may write the section: it is unchanged since the last write, or a person approved the new text."""
    plan = _plan(task)
    if standing is None:
        return plan.by_hand or task.text is None or plan.wrote is None
    if plan.by_hand or digest(standing.content) in (plan.wrote, _digest(task)):
        return True
    # An earlier attempt of this write may have left a text that came from another state.
    return task.tries.uncertain and standing.intact


async def _refused(task: Task, why: str) -> Result:
    """Write the notice in the thread, unless it is there, and nothing in the body."""
    notice = _plan(task).notice
    if notice is None:
        result: Result = Performed(200, as_of=task.as_of, already=True)
    else:
        result = await reply(replace(task, text=notice))
    if not isinstance(result, Performed):
        return result
    return replace(result, text=None, details=_ended(SectionEnd.UNPLACED), refusal=why)


def _ended(end: SectionEnd) -> Details:
    return Details(SectionEnded(end))


def _name(task: Task) -> str:
    assert isinstance(task.action, Refresh), "no other action is written here"
    return task.action.aspect


def _plan(task: Task) -> Plan:
    assert isinstance(task.plan, Plan), "no other aspect is written here"
    return task.plan


def _digest(task: Task) -> str | None:
    return None if task.text is None else digest(task.text)
