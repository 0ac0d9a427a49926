"""Finds items that look related, and measures the precision of that on links that people made.

The search is passed in. Results hold no words, so they may be kept while texts are erased.
"""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from hashlib import sha256
from itertools import groupby, islice
from math import sqrt

from bot.orchestrator.say.audience import Audience, other_end
from bot.record.inbound import ItemSnapshot
from bot.state.model import State
from bot.state.visibility import may_link
from bot.text.section import without_sections
from bot.vocabulary import HOUR, Instant, IssueId

PRECISION = 0.9
FEWEST = 50
"""The minimum number of answers for held-out links that gives a record."""
CASES = 600
"""The most links that are held out."""
ASKED = 300
"""The most open items for which suggestions are searched."""
VERDICT_DAYS = 90
"""Older verdicts leave the record. Otherwise suggestions that were hidden after rejections could never return."""
WORDS = 60
CHARACTERS = 4_000
_Z = 1.96

_REFERENCE = re.compile(r"(?:#|\bgh-|/issues/|/pull/)\d")
_WORD = re.compile(r"\b[^\W\d_][^\W_]{2,29}\b")

Pair = frozenset[IssueId]
Search = Callable[[IssueId], Iterable[tuple[IssueId, float]]]
"""The other items that resemble one, best first, with scores; an equal text has 1."""


@dataclass(frozen=True, slots=True)
class Verdict:
    item: IssueId
    other: IssueId
    accepted: bool
    at: Instant

    @property
    def pair(self) -> Pair:
        return frozenset((self.item, self.other))


@dataclass(frozen=True, slots=True)
class Match:
    """``score``: the margin of ``other`` over the next match, so copies of one template score nothing."""

    item: ItemSnapshot
    other: ItemSnapshot
    score: float

    @property
    def pair(self) -> Pair:
        return frozenset((self.item.id, self.other.id))


@dataclass(frozen=True, slots=True)
class Trial:
    """``threshold`` was chosen on ``tuned`` links. Of ``tested`` others, ``answered`` got a match that reaches it."""

    items: int
    tuned: int
    tested: int
    threshold: float | None
    answered: int
    right: int
    matches: tuple[Match, ...]


@dataclass(frozen=True, slots=True)
class Record:
    """Held-out links and verdicts together. The figures are ``None`` with too few answers."""

    accepted: int
    rejected: int
    precision: float | None = None
    lower_bound: float | None = None

    @property
    def passed(self) -> bool:
        return self.lower_bound is not None and self.lower_bound >= PRECISION


def words_of(item: ItemSnapshot, audience: Audience) -> list[str]:
    """The item's first distinct words. Lines with a reference are left out: they often quote another title."""
    title = (audience.words(item.title) or "").lower().split()
    body = without_sections(audience.words(item.body) if item.body else None)
    parts = (*title, *body[:CHARACTERS].lower().splitlines())
    text = " ".join(part for part in parts if not _REFERENCE.search(part))
    return [*dict.fromkeys(_WORD.findall(text.replace("_", " ")))][:WORDS]


def lower_bound(right: int, count: int) -> float:
    """The lower end of Wilson's 95 % interval."""
    spread = _Z * sqrt(right * (count - right) / count + _Z**2 / 4)
    return max(0.0, (right + _Z**2 / 2 - spread) / (count + _Z**2))


def try_out(
    audience: Audience, items: Sequence[IssueId], search: Search, judged: Collection[Pair]
) -> Trial:
    """Test on held-out links, then search for new ones. ``items``: all that ``search`` knows, newest first."""
    state = audience.state

    def best(item: IssueId, hidden: IssueId | None = None) -> Match | None:
        known = neighbours(state, item) - {hidden}
        new = (one for one in search(item) if one[0] not in known)
        (other, score), (_, second), *_ = (*islice(new, 2), (None, 0.0), (None, 0.0))
        if (
            other
            and score > second
            and (may_link(state, item, other) or may_link(state, other, item))
        ):
            return Match(state.items[item], state.items[other], score - second)
        return None

    def answers(cases: Iterable[tuple[IssueId, IssueId]]) -> list[tuple[float, bool]]:
        found = ((best(item, hidden), hidden) for item, hidden in cases)
        return [(match.score, match.other.id == hidden) for match, hidden in found if match]

    cases = sorted(islice(_cases(state, items, judged), CASES), key=_shuffled)
    tuned, tested = cases[::2], cases[1::2]
    threshold = _threshold(answers(tuned))
    if threshold is None:
        return Trial(len(items), len(tuned), len(tested), None, 0, 0, ())
    hits = [right for score, right in answers(tested) if score >= threshold]
    found = filter(None, map(best, islice(filter(audience.open, items), ASKED)))
    pairs: dict[Pair, Match] = {}
    for match in sorted(found, key=lambda one: -one.score):
        if match.score >= threshold:
            pairs.setdefault(match.pair, match)
    matches = tuple(pairs.values())
    return Trial(len(items), len(tuned), len(tested), threshold, len(hits), sum(hits), matches)


def record_of(trial: Trial, verdicts: Iterable[Verdict], audience: Audience) -> Record:
    """An accepted link that was removed again counts as rejected."""
    state = audience.state
    since = (audience.now or state.recorded_at) - VERDICT_DAYS * 24 * HOUR
    links = [
        one.accepted
        and any(other_end(link, one.item) == one.other for link in state.links_at(one.item))
        for one in verdicts
        if one.at > since and one.item in state.items and one.other in state.items
    ]
    right, count = trial.right + sum(links), trial.answered + len(links)
    figures = (right / count, lower_bound(right, count)) if trial.answered >= FEWEST else ()
    return Record(sum(links), len(links) - sum(links), *figures)


def still_open(match: Match, audience: Audience) -> bool:
    """Whether the two are still not linked, and their texts neither edited nor erased."""
    for then in (match.item, match.other):
        now = audience.state.items.get(then.id)
        if now is None or (now.title, now.body) != (then.title, then.body):
            return False
        if any(text and audience.words(text) is None for text in (now.title, now.body)):
            return False
    return match.other.id not in neighbours(audience.state, match.item.id)


def neighbours(state: State, item: IssueId) -> set[IssueId]:
    """The items linked to ``item``, including mentions that nobody confirmed or that somebody overruled."""
    return {other_end(link, item) for link in state.links_of.get(item, ())}


def _cases(
    state: State, items: Sequence[IssueId], judged: Collection[Pair]
) -> Iterator[tuple[IssueId, IssueId]]:
    """Items, each with one that it is linked to. No pair counts twice, and none that began as a suggestion."""
    known, used = set(items), set(judged)
    for item in items:
        for link in state.links_of.get(item, ()):
            other = other_end(link, item)
            pair = frozenset((item, other))
            if other in known and pair not in used and state.links[link].confirmed:
                used.add(pair)
                yield item, other
                break


def _shuffled(case: tuple[IssueId, IssueId]) -> bytes:
    return sha256(f"{case[0].number} {case[1].number}".encode()).digest()


def _threshold(answers: Iterable[tuple[float, bool]]) -> float | None:
    """The score threshold that gives the answers the best lower bound."""
    bounds, hits = [], list[bool]()
    for score, equal in groupby(sorted(answers, reverse=True), key=lambda one: one[0]):
        hits += (right for _, right in equal)
        bounds.append((lower_bound(sum(hits), len(hits)), score))
    return max(bounds)[1] if bounds else None
