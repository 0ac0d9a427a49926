"""The answers of a crew's agents, and how they are passed from one agent to the next.

An answer is checked before it is used: it must be JSON of the right shape, about facts of the brief. Its text is never
shown to people: only ids of facts leave a crew.
"""

import json
import re
from dataclasses import asdict, dataclass, replace
from enum import StrEnum

from bot.crews.brief import Brief, Pair
from bot.crews.llm.reading import answer_of
from bot.crews.strict_json import MalformedJson, noun_of
from bot.vocabulary import FactId

REASON_LENGTH = 300
"""Maximum length of the reason for one refusal, in code points; the rest is cut off."""


class Part(StrEnum):
    """What the two agents do, in this order."""

    MATCHING = "matching"
    REVIEW = "review"


@dataclass(frozen=True, slots=True)
class Match:
    """``work`` implements this item of the theory."""

    theory: FactId
    work: tuple[FactId, ...]


@dataclass(frozen=True, slots=True)
class Matching:
    """The matcher's answer."""

    pairs: tuple[Match, ...]


@dataclass(frozen=True, slots=True)
class PairReview:
    """The verdict on the work that was matched with one item. ``why``: what is wrong, for the matcher; may be empty."""

    theory: FactId
    right: tuple[FactId, ...] = ()
    wrong: tuple[FactId, ...] = ()
    why: str = ""


@dataclass(frozen=True, slots=True)
class Review:
    """The reviewer's answer about the matcher's pairs. A pair without a verdict counts as wrong."""

    pairs: tuple[PairReview, ...]


def matched(answer: str) -> frozenset[Pair]:
    """The pairs of a matcher's answer. Raises :class:`MalformedJson`."""
    return frozenset(
        Pair(one.theory, work) for one in noun_of(Matching, answer).pairs for work in one.work
    )


def judged(answer: str) -> tuple[frozenset[Pair], frozenset[Pair]]:
    """The pairs of a reviewer's answer: those that are right, and those that are wrong.
    Raises :class:`MalformedJson`."""
    verdicts = noun_of(Review, answer).pairs
    right = frozenset(Pair(one.theory, work) for one in verdicts for work in one.right)
    wrong = frozenset(Pair(one.theory, work) for one in verdicts for work in one.wrong)
    return right, wrong


def checked(part: Part, text: str, brief: Brief, before: str | None) -> str:
    """The answer in ``text``, in its normal form. Raises :class:`MalformedJson` with what the model has to correct.

    ``before``: the last answer, which a review is about. Text around the JSON is removed, and so are pairs that the
    plan itself names, since they are known already.
    """
    if part is Part.MATCHING:
        found = answer_of(Matching, text)
        _known(matched(spelt(found)), brief)
        named = {item.id: item.refers for item in brief.theory}
        pairs = (
            Match(one.theory, tuple(work for work in one.work if work not in named[one.theory]))
            for one in found.pairs
        )
        return spelt(Matching(tuple(pair for pair in pairs if pair.work)))
    verdicts = answer_of(Review, text).pairs
    review = spelt(Review(tuple(replace(one, why=one.why[:REASON_LENGTH]) for one in verdicts)))
    right, wrong = judged(review)
    asked = matched(before or "")
    if asked and not asked & (right | wrong):
        raise MalformedJson("$.pairs: expected a verdict on each pair of the matcher, found none")
    if right & wrong:
        raise MalformedJson(
            "$.pairs: expected each pair to be right or wrong, found one that is both"
        )
    return review


def spelt(answer: Matching | Review) -> str:
    """As JSON without ``<`` or ``>``, so that no text in it can end the block that contains it."""
    written = json.dumps(asdict(answer), ensure_ascii=False, separators=(",", ":"))
    return written.replace("<", "\\u003c").replace(">", "\\u003e")


def answer_block(name: str, answer: str) -> str:
    """``answer``, as returned by :func:`checked`, for the prompt of the next agent."""
    return f"<<<ANSWER {name}>>>\n{answer}\n<<<END OF ANSWER>>>"


def read_answers(prompt: str) -> dict[str, str]:
    """The answers in ``prompt``, by the names of their steps; if a name occurs twice, the last one counts."""
    found = re.findall(
        r"<<<ANSWER ([a-z0-9-]+)>>>\n([^<>]*)\n<<<END OF ANSWER>>>", prompt, re.ASCII
    )
    return dict(found)


def _known(pairs: frozenset[Pair], brief: Brief) -> None:
    theory = {fact.id for fact in brief.theory}
    work = {fact.id for fact in brief.work}
    for pair in sorted(pairs):
        if pair.theory not in theory:
            raise MalformedJson(
                f"$.pairs: expected an id of the theory, found {pair.theory[:20]!r}"
            )
        if pair.work not in work:
            raise MalformedJson(f"$.pairs: expected ids of the work, found {pair.work[:20]!r}")
