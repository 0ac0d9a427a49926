"""Parses trailers: labels with a colon that say that the text's own item waits, as in ``Depends-On:
api#31``, and their values.

Such a value is never ignored, since a silently dropped dependency would let a pull request merge too early.
"""

import re
from collections.abc import Iterator, Sequence
from itertools import zip_longest

from bot.basics.record import Record, replace
from bot.text.bot_address import find_line_bounds
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import BlockKind, VisibleLine
from bot.text.phrases import MEANS_BLOCKS, MEANS_DEPENDS_ON, RELATION_LABELS, RELATION_PHRASES, VAGUE_LABELS
from bot.text.relations import DirectedRelation, GrammarSettings, normalize_words
from bot.text.sentences.groups import ItemReferenceGroup, LineWithItemGroups
from bot.text.sentences.misspelled import match_misspelled_phrase

_LABEL_WORDS = r"(?P<label>[^\W\d_][\w '’\u00a0\u202f\u2010-\u2015-]{2,47}(?:\(e?s\))?) ?"
_LABEL = compile_lazily(
    rf"(?:\A|[.!?;]\s|[|·•\x02])(?::\w{{2,30}}:|[^\w\"“«'(\x01]){{0,8}}"
    rf"{_LABEL_WORDS}[:：](?!//)"
)
_LABEL_CELL = compile_lazily(rf"\W{{0,8}}{_LABEL_WORDS}[:：]?")
_LABEL_FILLER = compile_lazily(
    r"^(?:(?:this|cette|ce) (?:(?:pr|mr|pull request|issue|change|ticket) )?(?:is |est )?)?(?:currently |still )?"
    r"|(?:(?<!blocked)(?<!waiting) (?:prs?|pull requests?|issues?|tickets?))?(?:\(e?s\))?$"
)
"""Matches the words at the start and end of a label that do not change its meaning, such as ``this PR is``."""
_VALUE_END_OR_BRACKET = compile_lazily(r"(?<!\be\.g)(?<!\bi\.e)(?<!\bcf)(?<!\bvs)[.!?](?=\s|\Z)|\s[|·•]\s|[()]")
_LIST_MARKER = compile_lazily(r"\s*(?:[-+*]|[0-9]{1,9}[.)])\s+")
"""Matches the marker of a list entry without a checkbox."""
_LINE_BREAK = compile_lazily(r" *\r?\n *")
_BLANK = compile_lazily(r"[\s\x00\x02]*")
_NONE_VALUE = compile_lazily(
    r"""[\W_]*\Z | [\W_]{0,9} (?:
        (?:nobody|no\ one|personne
          |none|nothing|n/a|n\.a|not\ applicable|aucune?|rien|n[ée]ant|sans\ objet|s/o|s\.o)(?![\w-])
        (?![\s,]{1,3}(?:but|except|other\ than|besides|apart|sauf|[àa]\ part|hormis|d['’]autre\ que)\b)
      | (?:no|non|na|nil|nope)(?:\s{0,3}(?:\Z|[.,;(—–!]|-\s)
        |\ (?:known|other|open|block\w+|dependenc\w+|response|prs?)\b)
      | (?:0|(?:already\ |now\ )?(?:merged|landed|done|resolved))\W{0,9}\Z
      | [-—–]\s{1,3}\( | pas\ de\b
    )""",
    re.IGNORECASE | re.VERBOSE,
)
"""Matches a value that says that there is nothing to wait for, such as ``none`` or ``N/A``."""


class DependencyTrailer(Record):
    """A label with its value, such as ``Depends on: #3``. The value is ``text[begin:end]`` in the text of its line."""

    label: int
    """The position in the line's text at which the label begins."""
    begin: int
    end: int
    none: bool
    """Whether the value says that there is nothing to wait for."""
    vague: bool
    """Whether the label may mean something other than blockers: see :data:`bot.text.phrases.VAGUE_LABELS`.

    In a collapsed section, which often has somebody's release notes, every label is vague.
    """
    inverse: bool = False
    """Whether the label says what waits for the text's own item, as ``Blocks:`` does."""


def find_line_trailers(
    line: VisibleLine, groups: Sequence[ItemReferenceGroup], source: str, grammar: GrammarSettings
) -> list[DependencyTrailer]:
    """Return the trailers of one line.

    A label must begin its sentence, so ``Removed: Depends on: #3`` has no trailer.
    """
    if ":" not in line.text and "：" not in line.text:
        return []
    labels = [
        (match, name, word == MEANS_BLOCKS)
        for match in _LABEL.finditer(line.text)
        if (word := _look_up_relation_of_label(name := _normalize_label(match["label"]), grammar))
        in (MEANS_DEPENDS_ON, MEANS_BLOCKS)
    ]
    if not labels:
        return []
    text = _mask_references(line.text, groups)
    breaks = sorted(line.find_line_break_tags(source))
    limits = [*(match.start() for match, *_ in labels[1:]), len(text)]
    line_trailers = []
    break_index = 0
    for (match, name, inverse), limit in zip(labels, limits, strict=True):
        while break_index < len(breaks) and breaks[break_index] < match.end():
            break_index += 1
        stop = min(limit, breaks[break_index]) if break_index < len(breaks) else limit
        trailer = _build_trailer(text, match.start("label"), match.end(), stop, name)
        line_trailers.append(replace(trailer, inverse=inverse))
    return [replace(trailer, vague=True) for trailer in line_trailers] if line.folded else line_trailers


def find_trailers_in_label_and_value_cells(
    label: VisibleLine, value: VisibleLine, groups: Sequence[ItemReferenceGroup], grammar: GrammarSettings
) -> Iterator[DependencyTrailer]:
    """Yield the trailer that is written as two cells of a table, as in ``| Blocked by | #3 |``, if the cells
    form one.
    """
    match = _LABEL_CELL.fullmatch(label.text)
    if match and _look_up_relation_of_label(wording := _normalize_label(match["label"]), grammar) == MEANS_DEPENDS_ON:
        trailer = _build_trailer(_mask_references(value.text, groups), 0, 0, len(value.text), wording)
        yield replace(trailer, vague=trailer.vague or value.folded)


def find_trailers_with_value_below_label(
    lines: Sequence[LineWithItemGroups], source: str, grammar: GrammarSettings
) -> Iterator[tuple[int, DependencyTrailer]]:
    """Yield the trailers whose value is an entry without an item below a label, each with the offset of its line."""
    label: VisibleLine | None = None
    for grouped_line, following in zip_longest(lines, lines[1:]):
        line = grouped_line.line
        is_leaf = following is None or following.line.depth <= line.depth
        if label is not None and is_leaf and not grouped_line.groups and _is_value_of_label(line, label, source):
            values = find_trailers_in_label_and_value_cells(label, line, (), grammar)
            yield from ((line.start, value) for value in values if not value.vague)
        if label is None or line.depth <= label.depth:
            may_be_label = line.block is BlockKind.HEADING or line.text.rstrip().endswith(":")
            label = (
                line if may_be_label and any(find_trailers_in_label_and_value_cells(line, line, (), grammar)) else None
            )


def _is_value_of_label(line: VisibleLine, label: VisibleLine, source: str) -> bool:
    """Return whether ``line`` is an entry of the list below ``label``, or is words on the very next line."""
    if line.depth == label.depth + 1:
        return bool(_LIST_MARKER.fullmatch(source, find_line_bounds(source, line.start)[0], line.start))
    below = label.block is BlockKind.PARAGRAPH and _LINE_BREAK.fullmatch(source, label.end, line.start)
    return bool(below) and ":" not in line.text


def is_inline_code_saying_no_dependency(written: str) -> bool:
    """Return whether ``written`` is a value in inline code that says that there is nothing to wait for."""
    return written.startswith("`") and bool(_NONE_VALUE.match(written))


def _normalize_label(label: str) -> str:
    """Return ``label`` without case, accents, apostrophes and the filler words around it."""
    return _LABEL_FILLER.sub("", normalize_words(label.replace("'", " ").replace("’", " "))).strip()


def _look_up_relation_of_label(label: str, grammar: GrammarSettings) -> DirectedRelation | None:
    """Return the relation that a normalized label means, even if it has a typo, or None."""
    if label.startswith(("blocked pr", "blocked issue")):
        return None  # Such a label lists the items that wait, not the blockers.
    if label == "depends":
        return MEANS_DEPENDS_ON  # only as a whole label, unlike "it depends:"
    return (
        grammar.words.get(label)
        or RELATION_PHRASES.get(label)
        or RELATION_LABELS.get(label)
        or match_misspelled_phrase(label)
    )


def _mask_references(text: str, groups: Sequence[ItemReferenceGroup]) -> str:
    """Return ``text`` with letters in place of its references, so that their punctuation does not end a value."""
    letters = list(text)
    for group in groups:
        for member in group.members:
            letters[member.begin : member.end] = "x" * (member.end - member.begin)
    return "".join(letters)


def _build_trailer(text: str, label: int, begin: int, limit: int, wording: str) -> DependencyTrailer:
    """Build the trailer whose value starts at ``begin`` and ends with its sentence, at ``limit`` at the latest."""
    blank = _BLANK.match(text, begin, max(begin, limit))
    begin = blank.end() if blank else begin
    depth = 0
    for sign in _VALUE_END_OR_BRACKET.finditer(text, begin, limit):
        depth = max(0, depth + (sign[0] == "(") - (sign[0] == ")"))
        if not depth and sign[0] != ")" and sign.start() > begin:
            limit = sign.start() + (sign[0] == "?")
            break
    value = text[begin:limit].rstrip(" \x00\x02")
    means_none = not value.startswith("?") and bool(_NONE_VALUE.match(value.replace("\x01", "x")))
    return DependencyTrailer(label, begin, begin + len(value), means_none, wording in VAGUE_LABELS)
