"""Hard-wrapped dependencies: ``This change depends`` on one line, and ``on #3`` on the next.

Two such lines are read as one. All others stay apart, since GitHub shows them so and people end sentences that way.
"""

import re
from collections.abc import Sequence
from itertools import pairwise

from bot.frozen import replace
from bot.text.address import is_addressed
from bot.text.markdown.document import Anchor, Block, Line, Piece
from bot.text.markdown.inline import Kind
from bot.text.phrases import EVERYDAY, NEEDS, PHRASES
from bot.text.relations import Grammar, folded
from bot.text.sentences.above import LONGEST_LABEL
from bot.text.sentences.groups import Named, named
from bot.text.sentences.labels import label
from bot.text.sentences.objects import phrase_before
from bot.text.sentences.tokens import ITEM, tokens
from bot.text.sentences.word_lists import CONDITIONS, DENIED, ENDS, NOT, PAST, UNSURE, VERBS

_NEAR = 200
"""Code points at the end of a line that are looked at."""
_ABOVE = 4
"""Lines before the items in which their sentence is looked at."""
_ASKED = re.compile(r"(?: ?\r?\n[^.!?;\r\n]{1,200}){1,4}\?")
"""The rest of a question, on the next lines."""
_WRAP = re.compile(r" ?\r?\n[ \t>]*")
_CAPITAL = re.compile(r"[A-ZÀ-Ý][a-zà-ÿ]")
_WORDS = frozenset(
    word for phrase, means in PHRASES.items() if means == NEEDS for word in phrase.split()
)
_DOUBTS = CONDITIONS | DENIED | NOT | PAST | UNSURE


def unwrapped(all_named: Sequence[Named], source: str, grammar: Grammar) -> list[Named]:
    """``all_named``, with one line in place of those that a dependency is wrapped across."""
    runs: list[list[Named]] = []
    for nth, one in enumerate(all_named):
        if (
            nth
            and one.groups
            and _is_wrapped(all_named[max(0, nth - _ABOVE) : nth], one, source, grammar)
        ):
            runs[-1].append(one)
        else:
            runs.append([one])
    return [
        run[0] if len(run) == 1 else named(_joined([one.line for one in run]), source, grammar)
        for run in runs
    ]


def _is_wrapped(above: Sequence[Named], below: Named, source: str, grammar: Grammar) -> bool:
    """Whether a phrase that begins in the last line of ``above`` has the first items of ``below`` as its object."""
    line = above[-1].line
    if not line.text[-1].isalpha() or not _follows(line, below.line, source):
        return False
    if folded(line.text[-_NEAR:]).rpartition(" ")[2] not in _WORDS:
        return False
    last_words, ended = _last_sentence(line)
    words = [one.word for one in below.words]
    at = words.index(ITEM)
    phrase = phrase_before([*last_words, *words[:at]], grammar)
    if phrase is None or phrase.word != NEEDS or not phrase.direct:
        return False
    if not phrase.begin < len(last_words) <= phrase.end or (at and _CAPITAL.match(below.line.text)):
        return False
    if phrase.end == len(last_words) and _may_end(
        above[-1], last_words[phrase.begin :], words[at:], grammar
    ):
        return False
    if ENDS.isdisjoint(words[at:]) and _ASKED.match(source, below.line.end):
        return False
    return not is_addressed(line.text, grammar.slug) and (ended or _begins_plainly(above, source))


def _begins_plainly(above: Sequence[Named], source: str) -> bool:
    """Whether the part of the sentence before the last line of ``above`` has no doubt and no other item."""
    for later, one in pairwise(reversed(above)):
        if not _follows(one.line, later.line, source):
            break
        words, ended = _last_sentence(one.line)
        if not _DOUBTS.isdisjoint(words) or "#" in words:
            return False
        if ended:
            break
    return True


def _may_end(above: Named, phrase: Sequence[str], below: Sequence[str], grammar: Grammar) -> bool:
    """Whether a line that ends in a whole ``phrase`` is complete: a label, or a sentence before another one."""
    if not VERBS.isdisjoint(below[1:2]) or (len(phrase) == 1 and phrase[0] in EVERYDAY):
        return True
    text = above.line.text
    return not above.groups and len(text) <= LONGEST_LABEL and label(tokens(text), grammar) == NEEDS


def _follows(line: Line, following: Line, source: str) -> bool:
    """Whether both are in one paragraph, with a plain line end between them."""
    return (
        line.block is following.block is Block.PARAGRAPH
        and line.depth == following.depth
        and not following.inside_link
        and _WRAP.fullmatch(source, line.end, following.start) is not None
    )


def _last_sentence(line: Line) -> tuple[list[str], bool]:
    """The words after the last end of a sentence, and whether there is such an end."""
    words = [one.word for one in tokens(line.text[-_NEAR:])]
    begin = max((nth + 1 for nth, word in enumerate(words) if word in ENDS), default=0)
    return words[begin:], begin > 0


def _joined(lines: Sequence[Line]) -> Line:
    pieces: list[Piece] = []
    anchors: list[Anchor] = []
    begins: list[int] = []
    at = 0
    for line in lines:
        if pieces:
            pieces.append(Piece(Kind.SPACE, pieces[-1].end, line.start, " "))
            begins.append(at - 1)
        pieces += line.pieces
        anchors += (replace(one, first=at + one.first, last=at + one.last) for one in line.anchors)
        begins += (at + begin for begin in line.begins)
        at += len(line.text) + 1
    return replace(
        lines[0],
        end=lines[-1].end,
        pieces=tuple(pieces),
        anchors=tuple(anchors),
        begins=tuple(begins),
        text=" ".join(line.text for line in lines),
    )
