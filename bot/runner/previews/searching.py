"""Searches the files of a scratch clone. Nothing is checked out, and no code of the repository runs."""

import re
from collections.abc import Sequence

from bot.runner.git.program import split_nul_separated
from bot.runner.previews.scratch_clone import ScratchClone
from bot.text.searches import SearchKind, has_file, has_language, has_script, list_interpreters


def needs_contents(searches: Sequence[str]) -> bool:
    return any(
        kind == SearchKind.TEXT or (kind == SearchKind.LANGUAGE and list_interpreters(value))
        for kind, _, value in (search.partition(":") for search in searches)
    )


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
            if kind == SearchKind.LANGUAGE and not is_found and list_interpreters(value):
                is_found = has_script(await _read_first_lines_of_scripts(clone), value)
        if is_found:
            found.append(search)
    return tuple(found)


async def _read_first_lines_of_scripts(clone: ScratchClone) -> dict[str, str]:
    """Return the first line of each file that begins with ``#!``, by path. Raises Outage."""
    options = ("--null", "--line-number", "--no-column", "--no-color", "-I", "-e", "^#!")
    matches = await clone.bare.git("grep", *options, clone.commit, "--", ok=(0, 1))
    return dict(re.findall(rf"^{clone.commit}:([^\0]*)\x001\0(.*)", matches, re.MULTILINE))
