"""Reads the order that arrows state within one line, as in ``#2 → #3``, ``A1 -> {A2, A3}`` and ``#2, then #3``."""

from collections.abc import Iterator

from bot.text.lazy_pattern import compile_lazily
from bot.text.sequence.names import SequenceNodes, SequencePair, WorkNameIndex
from bot.text.sequence.sections import PlanSection

ARROW = compile_lazily(
    r"(?<![-=─—–<])(?:[-=─—–]{1,99}[>►▶→]|[→⟶⇒⟹⇨↦➔➜➝➞➡►]|:arrow_right:"
    r"|(?P<back>[←⟵◄]─{0,99}|<-{1,99}(?![->])))"
)
ARROW_OR_THEN = compile_lazily(rf"{ARROW.pattern}|\b(?:(?:and )?then|finally|puis|ensuite|(?:et )?enfin|followed by)\b")
_ONLY_PUNCTUATION = compile_lazily(r"\W*")
_TITLE_BEFORE_NAME = compile_lazily(r"[^.;:()]{0,50}\(")
"""Matches the words before the name in "Write the parser (#3)"."""
_REMARK_BEFORE_ARROW = compile_lazily(r"\W*|[^.;]{0,60}")
"""Matches the words between a name and its arrow in "#2 (schema) → #3"."""
_BRACKETED_CITATION = compile_lazily(r"(?<=[0-9]) \((?:PR|see|voir) [^()]*\)")
_COMMA_BETWEEN_CHAINS = compile_lazily(r"([→>►⇒] ?[\w/#.-]+),(?= [\w/#.-]+ ?(?:[→⇒]|[-=─]+[>►]))")
_CLAUSE_END = compile_lazily(r"[:;.](?: |$)")


def read_sequence_from_arrows(
    text: str, names: WorkNameIndex, nearby_section: PlanSection | None, *, about_sequence: bool
) -> Iterator[SequencePair]:
    """Yield the earlier and the later work for each arrow in ``text``. Bare numbers count only if the text is
    ``about_sequence``.
    """
    if not ARROW_OR_THEN.search(text):
        return
    text = _BRACKETED_CITATION.sub("", text)
    # In "#2 → #3, #4 → #5" the comma separates two chains. A group needs brackets, "+" or "and" there.
    text = _COMMA_BETWEEN_CHAINS.sub(r"\1;", text)
    arrows = [*ARROW_OR_THEN.finditer(text)]
    begins = [0, *(arrow.end() for arrow in arrows)]
    ends = [*(arrow.start() for arrow in arrows), len(text)]
    # An entry's own words often have arrows that mean a change: "#2 Rename a → b (#3)".
    is_strict = nearby_section is not None and nearby_section.entry is not None
    left: SequenceNodes = ()
    for index, arrow in enumerate(arrows):
        before = text[begins[index] : ends[index]]
        after = text[begins[index + 1] : ends[index + 1]]
        preceding_work = _find_work_named_before_arrow(
            before, names, nearby_section, allow_bare_names=about_sequence, strict=is_strict
        )
        # A chain goes on through a step that names no work: "#2 → review → #3".
        left = preceding_work or (() if is_strict or _CLAUSE_END.search(before) else left)
        right = _find_work_named_after_arrow(after, names, nearby_section, allow_bare_names=about_sequence)
        if left and right:
            yield (right, left) if arrow["back"] else (left, right)


def _find_work_named_before_arrow(
    text: str, names: WorkNameIndex, nearby_section: PlanSection | None, *, allow_bare_names: bool, strict: bool
) -> SequenceNodes:
    """Find the work that ``text`` ends with."""
    groups = [
        group for group in names.find_work_name_groups(text, nearby_section) if allow_bare_names or not group.is_bare
    ]
    if groups and (_ONLY_PUNCTUATION if strict else _REMARK_BEFORE_ARROW).fullmatch(text, groups[-1].end):
        return groups[-1].nodes
    return () if strict else names.find_work_by_title(_CLAUSE_END.split(text)[-1])


def _find_work_named_after_arrow(
    text: str, names: WorkNameIndex, nearby_section: PlanSection | None, *, allow_bare_names: bool
) -> SequenceNodes:
    """Find the work that ``text`` begins with."""
    groups = [
        group for group in names.find_work_name_groups(text, nearby_section) if allow_bare_names or not group.is_bare
    ]
    if groups:
        before = text[: groups[0].begin]
        if _ONLY_PUNCTUATION.fullmatch(before) or _TITLE_BEFORE_NAME.fullmatch(before):
            return groups[0].nodes
    return names.find_work_by_title(_CLAUSE_END.split(text)[0])
