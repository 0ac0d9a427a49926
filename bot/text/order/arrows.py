"""Reads arrows within one line: ``#2 → #3``, ``A1 -> {A2, A3}``, ``#2, then #3``."""

import re
from collections.abc import Iterator

from bot.text.order.names import Names, Nodes, Pair
from bot.text.order.sections import Section

ARROW = re.compile(
    r"(?<![-=─—–<])(?:[-=─—–]{1,99}[>►▶→]|[→⟶⇒⟹⇨↦➔➜➝➞➡►]|:arrow_right:"
    r"|(?P<back>[←⟵◄]─{0,99}|<-{1,99}(?![->])))"
)
STEP = re.compile(
    rf"{ARROW.pattern}|\b(?:(?:and )?then|finally|puis|ensuite|(?:et )?enfin|followed by)\b"
)
_SIGNS = re.compile(r"\W*")
_SHORT_TITLE = re.compile(r"[^.;:()]{0,50}\(")
"""The words before the name in "Write the parser (#3)"."""
_REMARK = re.compile(r"\W*|[^.;]{0,60}")
"""The words between a name and its arrow in "#2 (schema) → #3"."""
_BRACKETS = re.compile(r"(?<=[0-9]) \((?:PR|see|voir) [^()]*\)")
_TWO_CHAINS = re.compile(r"([→>►⇒] ?[\w/#.-]+),(?= [\w/#.-]+ ?(?:[→⇒]|[-=─]+[>►]))")
_CLAUSE = re.compile(r"[:;.](?: |$)")


def read_arrows(
    text: str, names: Names, near: Section | None, *, about_order: bool
) -> Iterator[Pair]:
    """Read the arrows of ``text``. Bare numbers count only where the text is ``about_order``."""
    if not STEP.search(text):
        return
    text = _BRACKETS.sub("", text)
    # In "#2 → #3, #4 → #5" the comma separates two chains. A group needs brackets, "+" or "and" there.
    text = _TWO_CHAINS.sub(r"\1;", text)
    steps = [*STEP.finditer(text)]
    begins = [0, *(step.end() for step in steps)]
    ends = [*(step.start() for step in steps), len(text)]
    # An entry's own words often have arrows that mean a change: "#2 Rename a → b (#3)".
    is_strict = near is not None and near.entry is not None
    left: Nodes = ()
    for place, step in enumerate(steps):
        before = text[begins[place] : ends[place]]
        after = text[begins[place + 1] : ends[place + 1]]
        last = _find_last(before, names, near, bare=about_order, strict=is_strict)
        # A chain goes on through a step that names no work: "#2 → review → #3".
        left = last or (() if is_strict or _CLAUSE.search(before) else left)
        right = _find_first(after, names, near, bare=about_order)
        if left and right:
            yield (right, left) if step["back"] else (left, right)


def _find_last(text: str, names: Names, near: Section | None, *, bare: bool, strict: bool) -> Nodes:
    """Find the work that ``text`` ends with."""
    groups = [group for group in names.find_groups(text, near) if bare or not group.is_bare]
    if groups and (_SIGNS if strict else _REMARK).fullmatch(text, groups[-1].end):
        return groups[-1].nodes
    return () if strict else names.find_title(_CLAUSE.split(text)[-1])


def _find_first(text: str, names: Names, near: Section | None, *, bare: bool) -> Nodes:
    """Find the work that ``text`` begins with."""
    groups = [group for group in names.find_groups(text, near) if bare or not group.is_bare]
    if groups:
        before = text[: groups[0].begin]
        if _SIGNS.fullmatch(before) or _SHORT_TITLE.fullmatch(before):
            return groups[0].nodes
    return names.find_title(_CLAUSE.split(text)[0])
