"""Cleans up a transferred issue: its new readers may not see what ecos had written on it before.

GitHub moves the comments shortly after the issue, so the thread is checked twice. A section in the body is removed only
if nobody has edited it: an edited one belongs to that person.
"""

from bot.errors import BrokenInvariant
from bot.github.writes.classify import Denied, Later, Success, failure
from bot.github.writes.issue_body import read_body, write_body
from bot.github.writes.marker import marks_kept
from bot.github.writes.own_comments import Found, Removed, find, remove
from bot.github.writes.task import Performed, Result, Settled, Settlement, Task
from bot.record.action import CleanUp
from bot.text.section import find_section, list_section_names, set_section
from bot.vocabulary import Instant


async def clean_up(task: Task) -> Result:
    removed = await _remove(task)
    if not isinstance(removed, Removed):
        return failure(task, removed)
    seen = await read_body(task)
    if not isinstance(seen, Success):
        return failure(task, seen)
    rest = _without_ours(seen.body)
    written = seen if rest == seen.body else await write_body(task, rest)
    if not isinstance(written, Success):
        return failure(task, written)
    return Performed(
        written.status,
        already=not removed.count and written is seen,
        settle_at=Instant(written.at + 2 * task.timeouts.quiet),
    )


async def settle_clean_up(task: Task) -> Settlement:
    """Delete the comments that arrived late."""
    removed = await _remove(task)
    return Settled() if isinstance(removed, Removed) else failure(task, removed)


async def _remove(task: Task) -> Removed | Denied | Later:
    """Delete the comments that came with the issue; ``task.comment`` was written here meanwhile."""
    action = task.action
    if not isinstance(action, CleanUp):
        raise BrokenInvariant(f"{task.id} cleans nothing up")
    found = await find(task, lambda mark: action.replies or marks_kept(mark), None)
    if not isinstance(found, Found):
        return found
    came = [one for one in found.comments if one.at <= action.until and one.id != task.comment]
    return await remove(task, came)


def _without_ours(body: str) -> str:
    for name in list_section_names(body):
        stands = find_section(body, name)
        if stands is not None and stands.intact:
            body = set_section(body, name, None)
    return body
