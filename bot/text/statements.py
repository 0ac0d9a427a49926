"""What one line says of each list of items in it: by a label, by its sentences, or by what is above it."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from bot.text.above import Over
from bot.text.address import whole_row
from bot.text.clauses import Stated, stated
from bot.text.groups import Group, Named
from bot.text.lookalikes import Likeness
from bot.text.phrases import NEEDS
from bot.text.relations import Grammar
from bot.text.tokens import ITEM, NEW_LINE, Token
from bot.text.trailers import Trailer

_EACH = re.compile(
    r"\s*(?:(?:for|pour|:)\s[^.;#()]{1,60}|\([^()]{1,60}\))[,;&\s]\s*(?:(?:and|et)\s+)?"
    r"|,? (?:and|et) (?:on |by |de )?(?:either|one of|soit) ",
    re.IGNORECASE,
)
"""What may be between two lists of which the same is said: ``#3 for the server and #4 for the app``."""
_OPENED = re.compile(r"\s{0,9}\([^()]{0,200}\Z")
_NOT = re.compile(
    r"\b(?:not|no longer|instead of|was|formerly|previously|pas|plus|au lieu) (?:on |by |de )?\Z",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class Told:
    """What is said of one group. ``least``: lookalikes count from there. ``either``: the choice that it belongs to."""

    stated: Stated | None
    least: Likeness = Likeness.ITEM
    either: int = 0


def told(
    named: Named, trailers: Sequence[Trailer], over: Over | None, source: str, grammar: Grammar
) -> Iterator[Told]:
    """For each group of the line. ``over``: what a heading or the like says of it."""
    text, form = named.line.text, _is_unticked(named, source)
    last: Told | None = None
    reached = nth = 0
    for group, said in zip(named.groups, stated(named.words, grammar), strict=True):
        while nth < len(trailers) and trailers[nth].end <= group.begin:
            nth += 1
        trailer = trailers[nth] if nth < len(trailers) else None
        remark = bool(reached) and _OPENED.match(text, reached, group.begin) is not None
        found = Told(None if form and said is not None and said.begin else said)
        if trailer is not None and trailer.begin <= group.begin and not remark:
            found = _in_value(found, group, trailer, text)
        elif group.option and found.stated is not None and found.stated.word == NEEDS:
            found = Told(replace(found.stated, sure=False))
        if found.stated is None and over is not None and not reached and _opens(named.words):
            found = Told(Stated(over.word, 0), _least(vague=over.vague), over.either)
        if found.stated is None and last and _EACH.fullmatch(text, reached, group.begin):
            found = replace(last, either=0)
        yield found
        if not remark:
            last, reached = found, group.end


def _in_value(found: Told, group: Group, trailer: Trailer, text: str) -> Told:
    """Every item in the value of a label is waited for, unless its own words say something else."""
    said = found.stated
    if said is not None and said.sure and said.word != NEEDS:
        return found
    if trailer.none or _NOT.search(text, max(trailer.begin, group.begin - 20), group.begin):
        return Told(None)
    if trailer.vague and group.begin > trailer.begin:
        return found
    return Told(Stated(NEEDS, trailer.label), _least(vague=trailer.vague))


def _least(*, vague: bool) -> Likeness:
    return Likeness.BRANCH if vague else Likeness.ADDRESS


def _is_unticked(named: Named, source: str) -> bool:
    """Whether the line follows an empty checkbox, as in a form: then it does not apply."""
    start, _ = whole_row(source, named.line.start)
    return source[start : named.line.start].rstrip().endswith("[ ]")


def _opens(words: Sequence[Token]) -> bool:
    """Whether there are only signs before the first items."""
    at = next(nth for nth, word in enumerate(words) if word.word == ITEM)
    return all(word.word == NEW_LINE or len(word.word) == 1 for word in words[:at])
