"""Finds the lines at which a commit changes its tests, so that a check can point to them."""

from collections.abc import Sequence

from bot.record.proof import MAX_PROOF_ROWS
from bot.runner.git.diff import list_hunks, read_diff, read_patch
from bot.runner.git.program import Git

MAX_PLACES_PER_FILE = 5


async def read_changed_places(git: Git, before: str, commit: str, paths: Sequence[str]) -> tuple[str, ...]:
    """Return where ``paths`` differ between ``before`` and ``commit``. Raises Outage."""
    changes = await read_diff(git, before, commit) if paths else {}
    places = []
    for path in paths[:MAX_PROOF_ROWS]:
        patch = await read_patch(git, changes[path]) if path in changes else None
        places += list_patch_places(path, patch or "")
    return tuple(places)


def list_patch_places(path: str, patch: str) -> list[str]:
    """List the first line of each block that ``patch`` changes, or only ``path`` if it has none."""
    hunks = list_hunks(patch)
    # Added lines are mostly new tests. They count only if nothing else has changed, as for a mark that skips a test.
    edits = [hunk for hunk in hunks if hunk.removed_count] or hunks
    return [f"{path}:{max(hunk.new_line, 1)}" for hunk in edits[:MAX_PLACES_PER_FILE]] or [path]
