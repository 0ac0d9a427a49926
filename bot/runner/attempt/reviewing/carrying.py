"""Carries a review over to the same work on a branch that has moved, so that no reviewer starts again for it."""

from collections.abc import Mapping

from bot.basics.record import replace
from bot.record.proof import ModelReview
from bot.runner.attempt.reviewing.answer import list_named_paths
from bot.runner.git.diff import FileChange, list_hunks, read_diff, read_patch
from bot.runner.git.program import Git
from bot.runner.saved_reviews import SavedReviews


async def carry_review_over(git: Git, saved: SavedReviews, *, start: str, tree: str) -> ModelReview | None:
    """Return the saved review with its places in ``tree``, or None if the issue's own change is another one now.

    It is the same if the reviewed files have changed by exactly what the work's ``start`` has. Raises Outage.
    """
    review = saved.newest
    if review is None or saved.tree in ("", tree) or saved.start in ("", start):
        return None
    by_others = await read_diff(git, saved.start, start)
    since_review = await read_diff(git, saved.tree, tree)
    if by_others.keys() != since_review.keys():
        return None
    for path, change in since_review.items():
        if not await _is_same_change(git, change, by_others[path]):
            return None
    patches = {
        path: await read_patch(git, since_review[path]) for path in list_named_paths(review) & since_review.keys()
    }
    return replace(
        review,
        criteria=tuple(replace(row, place=_move_place(row.place, patches)) for row in review.criteria),
        findings=tuple(replace(row, place=_move_place(row.place, patches)) for row in review.findings),
    )


async def _is_same_change(git: Git, first: FileChange, second: FileChange) -> bool:
    if first == second:
        return True
    if (first.old_mode, first.new_mode) != (second.old_mode, second.new_mode):
        return False
    lines = _list_changed_lines(await read_patch(git, first))
    return bool(lines) and lines == _list_changed_lines(await read_patch(git, second))


def _list_changed_lines(patch: str | None) -> list[str]:
    hunks = (patch or "").partition("\n@@")[2]
    # They are sorted, since git may put the empty lines around a new block at either of its ends.
    return sorted(line for line in hunks.split("\n") if line.startswith(("+", "-")))


def _move_place(place: str, patches: Mapping[str, str | None]) -> str:
    """Return where ``place`` is after ``patches``. Of a line that they replace, only its file is left."""
    path, _, number = (place, "", "") if place in patches else place.rpartition(":")
    if (patch := patches.get(path, "")) is None:
        return ""
    if not (patch and number.isdecimal()):
        return place
    line = int(number)
    shift = 0
    for hunk in list_hunks(patch):
        if hunk.old_line <= line < hunk.old_line + hunk.removed_count:
            return path
        if hunk.old_line < line:
            shift += hunk.added_count - hunk.removed_count
    return f"{path}:{line + shift}"
