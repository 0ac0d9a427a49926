"""Labels with a colon that say that this item waits, as in ``Depends-On: WAZAA#31``, and their values.

Such a value is never ignored: a silently dropped dependency would let a pull request merge too early.
"""

import re
from collections.abc import Iterator, Sequence
from itertools import zip_longest

from bot.frozen import dataclass, replace
from bot.text.address import whole_row
from bot.text.markdown.document import Block, Line
from bot.text.phrases import LABELS, NEEDED, NEEDS, PHRASES, VAGUE
from bot.text.relations import Grammar, RelationWord, folded
from bot.text.sentences.groups import Group, Named
from bot.text.sentences.misspelled import meant

_WORDS = r"(?P<label>[^\W\d_][\w '’\u00a0\u202f\u2010-\u2015-]{2,47}(?:\(e?s\))?) ?"
_LABEL = re.compile(
    rf"(?:\A|[.!?;]\s|[|·•\x02])(?::\w{{2,30}}:|[^\w\"“«'(\x01]){{0,8}}"
    rf"{_WORDS}[:：](?!//)"
)
_CELL = re.compile(rf"\W{{0,8}}{_WORDS}[:：]?")
_AROUND = re.compile(
    r"^(?:(?:this|cette|ce) (?:(?:pr|mr|pull request|issue|change|ticket) )?(?:is |est )?)?(?:currently |still )?"
    r"|(?:(?<!blocked)(?<!waiting) (?:prs?|pull requests?|issues?|tickets?))?(?:\(e?s\))?$"
)
_END = re.compile(r"(?<!\be\.g)(?<!\bi\.e)(?<!\bcf)(?<!\bvs)[.!?](?=\s|\Z)|\s[|·•]\s|[()]")
_MARK = re.compile(r"\s*(?:[-+*]|[0-9]{1,9}[.)])\s+")
"""The marker of a list entry without a checkbox."""
_NEXT_ROW = re.compile(r" *\r?\n *")
_BLANK = re.compile(r"[\s\x00\x02]*")
_NONE = re.compile(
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


@dataclass(frozen=True, slots=True)
class Trailer:
    """The label begins at ``label`` in the text of its line, and the value is ``text[begin:end]``.

    ``none``: the value says that there is nothing to wait for. ``vague``: see :data:`bot.text.phrases.VAGUE`.
    In a folded section, which often has somebody's release notes, every label is vague.
    ``inverse``: the label says what waits for this item, as ``Blocks:`` does.
    """

    label: int
    begin: int
    end: int
    none: bool
    vague: bool
    inverse: bool = False


def trailers(line: Line, groups: Sequence[Group], source: str, grammar: Grammar) -> list[Trailer]:
    """The trailers of one line. A label begins its sentence, so ``Removed: Depends on: #3`` has none."""
    if ":" not in line.text and "：" not in line.text:
        return []
    labels = [
        (match, name, word == NEEDED)
        for match in _LABEL.finditer(line.text)
        if (word := _means(name := _bare(match["label"]), grammar)) in (NEEDS, NEEDED)
    ]
    if not labels:
        return []
    text = _masked(line.text, groups)
    breaks = sorted(line.breaks(source))
    limits = [*(match.start() for match, *_ in labels[1:]), len(text)]
    found = []
    nth = 0
    for (match, name, inverse), limit in zip(labels, limits, strict=True):
        while nth < len(breaks) and breaks[nth] < match.end():
            nth += 1
        stop = min(limit, breaks[nth]) if nth < len(breaks) else limit
        one = _trailer(text, match.start("label"), match.end(), stop, name)
        found.append(replace(one, inverse=inverse))
    return [replace(one, vague=True) for one in found] if line.folded else found


def of_row(
    label: Line, value: Line, groups: Sequence[Group], grammar: Grammar
) -> Iterator[Trailer]:
    """A trailer that is written as two cells of a table: ``| Blocked by | #3 |``."""
    match = _CELL.fullmatch(label.text)
    if match and _means(bare := _bare(match["label"]), grammar) == NEEDS:
        found = _trailer(_masked(value.text, groups), 0, 0, len(value.text), bare)
        yield replace(found, vague=found.vague or value.folded)


def of_entries(
    all_named: Sequence[Named], source: str, grammar: Grammar
) -> Iterator[tuple[int, Trailer]]:
    """Trailers that are written as entries without an item below a label, each with the start of its line."""
    label: Line | None = None
    for one, following in zip_longest(all_named, all_named[1:]):
        line = one.line
        last = following is None or following.line.depth <= line.depth
        if label is not None and last and not one.groups and _is_value(line, label, source):
            values = of_row(label, line, (), grammar)
            yield from ((line.start, value) for value in values if not value.vague)
        if label is None or line.depth <= label.depth:
            opens = line.block is Block.HEADING or line.text.rstrip().endswith(":")
            label = line if opens and any(of_row(line, line, (), grammar)) else None


def _is_value(line: Line, label: Line, source: str) -> bool:
    """Whether ``line`` is an entry of the list below ``label``, or words on the very next line."""
    if line.depth == label.depth + 1:
        return bool(_MARK.fullmatch(source, whole_row(source, line.start)[0], line.start))
    below = label.block is Block.PARAGRAPH and _NEXT_ROW.fullmatch(source, label.end, line.start)
    return bool(below) and ":" not in line.text


def says_none(written: str) -> bool:
    """Whether a value in inline code says that there is nothing to wait for."""
    return written.startswith("`") and bool(_NONE.match(written))


def _bare(label: str) -> str:
    return _AROUND.sub("", folded(label.replace("'", " ").replace("’", " "))).strip()


def _means(label: str, grammar: Grammar) -> RelationWord | None:
    if label.startswith(("blocked pr", "blocked issue")):
        return None  # Such a label lists the items that wait, not the blockers.
    if label == "depends":
        return NEEDS  # only as a whole label, unlike "it depends:"
    return grammar.words.get(label) or PHRASES.get(label) or LABELS.get(label) or meant(label)


def _masked(text: str, groups: Sequence[Group]) -> str:
    """``text`` with letters in place of its references, so that their punctuation ends no value."""
    letters = list(text)
    for group in groups:
        for member in group.members:
            letters[member.begin : member.end] = "x" * (member.end - member.begin)
    return "".join(letters)


def _trailer(text: str, label: int, begin: int, limit: int, wording: str) -> Trailer:
    """The value ends with its sentence."""
    blank = _BLANK.match(text, begin, max(begin, limit))
    begin = blank.end() if blank else begin
    depth = 0
    for sign in _END.finditer(text, begin, limit):
        depth = max(0, depth + (sign[0] == "(") - (sign[0] == ")"))
        if not depth and sign[0] != ")" and sign.start() > begin:
            limit = sign.start() + (sign[0] == "?")
            break
    value = text[begin:limit].rstrip(" \x00\x02")
    none = not value.startswith("?") and bool(_NONE.match(value.replace("\x01", "x")))
    return Trailer(label, begin, begin + len(value), none, wording in VAGUE)
