"""Searches the files of a scratch clone. Nothing is checked out, and no code of the repository runs."""

from collections.abc import Sequence

from bot.runner.git.program import split_nul_separated
from bot.runner.looks.scratch_clone import ScratchClone
from bot.text.searches import SearchKind, has_file, has_language


def needs_contents(searches: Sequence[str]) -> bool:
    return any(search.startswith(f"{SearchKind.TEXT}:") for search in searches)


async def find_matching_searches(clone: ScratchClone, searches: Sequence[str]) -> tuple[str, ...]:
    """Return those of ``searches`` that find something. Raises Outage."""
    git = clone.bare.git
    paths: tuple[str, ...] = ()
    found = []
    for search in searches:
        kind, _, value = search.partition(":")
        if kind == SearchKind.TEXT:
            options = ("--fixed-strings", "-I", "--files-with-matches", "-f", "-")
            is_found = bool(await git("grep", *options, clone.commit, "--", stdin=value, ok=(0, 1)))
        else:
            paths = paths or split_nul_separated(await git("ls-tree", "-r", "-z", "--name-only", clone.commit))
            is_found = has_file(paths, value) if kind == SearchKind.FILE else has_language(paths, value)
        if is_found:
            found.append(search)
    return tuple(found)
