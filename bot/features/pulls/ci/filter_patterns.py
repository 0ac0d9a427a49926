"""Matches the patterns with which a workflow filters branches and paths. The functions are pure.

They are no globs: ``?`` and ``+`` repeat the character before them. Anybody can propose a workflow, so a pattern
never becomes one regular expression, which could backtrack for hours.

https://docs.github.com/actions/reference/workflows-and-actions/workflow-syntax#filter-pattern-cheat-sheet
"""

import re
from collections.abc import Iterator, Sequence

MAX_FILTER_LENGTH = 2_000
"""The patterns of a filter are not read if they have more characters together."""
_PIECE = re.compile(r"(?P<stars>\*\*/|\*\*?)|(?P<character>\[[^\]]+\]|\\.|[^\[\\?+])(?P<repetition>[?+]?)")


def is_readable_filter(patterns: Sequence[str]) -> bool:
    """Return whether there are ``patterns``, and ecos knows what each of them means."""
    is_short = 0 < sum(map(len, patterns)) <= MAX_FILTER_LENGTH
    return is_short and not any(_PIECE.sub("", pattern.removeprefix("!")) for pattern in patterns)


def is_selected(name: str, patterns: Sequence[str]) -> bool:
    """Return whether the readable ``patterns`` select a branch or a path. The last one that matches decides."""
    for pattern in reversed(patterns):
        if _is_match(name, pattern.removeprefix("!")):
            return not pattern.startswith("!")
    return False


def _is_match(name: str, pattern: str) -> bool:
    ends = {0}
    for piece in _PIECE.finditer(pattern):
        ends = set(_iter_ends(name, piece, ends))
        if not ends:
            return False
    return len(name) in ends


def _iter_ends(name: str, piece: re.Match[str], starts: set[int]) -> Iterator[int]:
    """Yield each position in ``name`` at which ``piece`` can end, if it begins at one of ``starts``."""
    stars = piece["stars"]
    if stars or piece["repetition"] == "?":
        yield from starts
    is_repeated = bool(stars) or piece["repetition"] == "+"
    goes_on = False
    for position in range(min(starts), len(name)):
        fits = (goes_on or position in starts) and _is_covered(name[position], piece)
        if fits and (stars != "**/" or name[position] == "/"):
            yield position + 1
        goes_on = fits and is_repeated


def _is_covered(character: str, piece: re.Match[str]) -> bool:
    if piece["stars"]:
        return piece["stars"] != "*" or character != "/"
    wanted = piece["character"]
    if not wanted.startswith("["):
        return character == wanted[-1]
    ranges = re.findall(r"(.)(?:-(.))?", wanted[1:-1])
    return any(first <= character <= (last or first) for first, last in ranges)
