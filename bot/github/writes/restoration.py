"""Restores a person's edit of a body that a concurrent write by ecos overwrote.

Only if GitHub still shows what that write left. If somebody wrote since, both texts are by people: the last one stays,
and a notice in the thread reports the conflict. The same happens if it is in doubt which text is the last.
"""

from bot.errors import BrokenInvariant
from bot.github.writes.classify import Success, failure
from bot.github.writes.issue_body import BODY_LIMIT, read_body, write_body
from bot.github.writes.repetition import slow_retry, too_soon
from bot.github.writes.reply import reply, settle_reply
from bot.github.writes.task import GivenUp, Performed, Postponed, Result, Settlement, Task
from bot.record.action import Restore
from bot.text.markdown.blocks import normalize_newlines
from bot.text.section import copy_sections, strip_sections
from bot.vocabulary import Duration, Instant

DOUBT = Duration(15 * 60_000)
"""How long to wait for a webhook that tells whether an edit is lost. Ecos fetches a missing one within minutes."""


async def restoration(task: Task) -> Result:
    """Replace ``task.over`` with ``task.restored``; ``task.text`` is the notice for the thread if that fails."""
    if task.restored is None or task.over is None:
        return GivenUp("what people had written there is erased", task.tries.uncertain)
    seen = await read_body(task)
    if not isinstance(seen, Success):
        return failure(task, seen)
    action = _action(task)
    people = normalize_newlines(strip_sections(seen.body))
    is_back = people == normalize_newlines(task.restored)
    if action.doubted:
        since = seen.at if task.tries.since is None else task.tries.since
        if seen.at < since + DOUBT:
            why = "a person's edit may be lost; a webhook that tells may still come"
            return Postponed(why, Instant(since + DOUBT), uncertain=False)
        return _already(task) if is_back else await _notify(task)
    if is_back:
        return await _notify(task) if action.crossed else _already(task)
    if people != normalize_newlines(task.over):
        return await _notify(task)
    if (wait := too_soon(task, seen.at)) is not None:
        return wait
    whole = copy_sections(seen.body, task.restored)
    # If both do not fit, keep the person's words: ecos can write its section again.
    body = whole if len(whole) <= BODY_LIMIT else task.restored
    written = await write_body(task, body)
    if not isinstance(written, Success):
        return slow_retry(task, written)
    if action.crossed:
        return await _notify(task)
    return Performed(written.status, as_of=task.as_of, request_id=written.request_id)


async def settle_restoration(task: Task) -> Settlement:
    """Only the notice can have a duplicate. If a late write undid the body, the webhook of that write says so."""
    return await settle_reply(task)


async def _notify(task: Task) -> Result:
    """Post the notice, if there is one."""
    return _already(task) if task.text is None else await reply(task)


def _already(task: Task) -> Performed:
    return Performed(200, as_of=task.as_of, already=True)


def _action(task: Task) -> Restore:
    if not isinstance(task.action, Restore):
        raise BrokenInvariant(f"{task.id} puts nothing back")
    return task.action
