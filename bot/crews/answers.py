"""Defines and validates the answers of a matching crew's agents, and passes them from one agent to the next.

An answer is checked before it is used: it must be JSON of the right shape, about facts of the brief. Its text
is never shown to people: only ids of facts leave a crew.
"""

import json
from dataclasses import asdict, dataclass, replace
from enum import StrEnum

from bot.crews.brief import Brief, PlanWorkPair
from bot.crews.llm.answer_parsing import parse_model_answer
from bot.crews.strict_json import MalformedJson, parse_dataclass
from bot.vocabulary import FactId

MAX_REASON_LENGTH = 300
"""The maximum length of the reviewer's reason for one rejection, in code points. The rest is cut off."""


class Part(StrEnum):
    """The roles of the two agents of a matching crew, in the order in which they work."""

    MATCHING = "matching"
    REVIEW = "review"


@dataclass(frozen=True, slots=True)
class Match:
    """The matcher's claim that the linked ``work`` implements the plan's item ``theory``."""

    theory: FactId
    work: tuple[FactId, ...]


@dataclass(frozen=True, slots=True)
class Matching:
    """The matcher's answer, which lists the work that it found for each item of the plan."""

    pairs: tuple[Match, ...]


@dataclass(frozen=True, slots=True)
class PairReview:
    """The reviewer's verdict on the work that was matched with one item of the plan."""

    theory: FactId
    right: tuple[FactId, ...] = ()
    wrong: tuple[FactId, ...] = ()
    why: str = ""
    """The explanation for the matcher of what is wrong. It may be empty."""


@dataclass(frozen=True, slots=True)
class Review:
    """The reviewer's answer about the matcher's pairs. A pair without a verdict counts as wrong."""

    pairs: tuple[PairReview, ...]


def parse_matched_pairs(answer: str) -> frozenset[PlanWorkPair]:
    """Return the pairs in a matcher's answer. Raises :class:`MalformedJson`."""
    return frozenset(
        PlanWorkPair(item_match.theory, work)
        for item_match in parse_dataclass(Matching, answer).pairs
        for work in item_match.work
    )


def parse_reviewed_pairs(answer: str) -> tuple[frozenset[PlanWorkPair], frozenset[PlanWorkPair]]:
    """Return the pairs that a reviewer's answer accepts, and those that it rejects. Raises :class:`MalformedJson`."""
    verdicts = parse_dataclass(Review, answer).pairs
    right = frozenset(PlanWorkPair(verdict.theory, work) for verdict in verdicts for work in verdict.right)
    wrong = frozenset(PlanWorkPair(verdict.theory, work) for verdict in verdicts for work in verdict.wrong)
    return right, wrong


def normalize_answer(role: Part, text: str, brief: Brief, previous_answer: str | None) -> str:
    """Validate the model's answer in ``text``, and return it as JSON in its normal form.

    ``previous_answer`` is the answer that a review is about. Text around the JSON is removed, and so are
    pairs that the plan itself names, since they are known already. Raises :class:`MalformedJson` with what
    the model has to correct.
    """
    if role is Part.MATCHING:
        matching = parse_model_answer(Matching, text)
        _require_known_facts(parse_matched_pairs(serialize_answer(matching)), brief)
        referenced_work = {item.id: item.refers for item in brief.theory}
        pairs = (
            Match(
                item_match.theory,
                tuple(work for work in item_match.work if work not in referenced_work[item_match.theory]),
            )
            for item_match in matching.pairs
        )
        return serialize_answer(Matching(tuple(pair for pair in pairs if pair.work)))
    verdicts = parse_model_answer(Review, text).pairs
    review = serialize_answer(
        Review(tuple(replace(verdict, why=verdict.why[:MAX_REASON_LENGTH]) for verdict in verdicts))
    )
    right, wrong = parse_reviewed_pairs(review)
    pairs_to_review = parse_matched_pairs(previous_answer or "")
    if pairs_to_review and not pairs_to_review & (right | wrong):
        raise MalformedJson("$.pairs: expected a verdict on each pair of the matcher, found none")
    if right & wrong:
        raise MalformedJson("$.pairs: expected each pair to be right or wrong, found one that is both")
    return review


def serialize_answer(answer: Matching | Review) -> str:
    """Return ``answer`` as JSON with ``<`` and ``>`` escaped, so that no text in it can end its block in a prompt."""
    text = json.dumps(asdict(answer), ensure_ascii=False, separators=(",", ":"))
    return text.replace("<", "\\u003c").replace(">", "\\u003e")


def render_answer_block(step_name: str, answer: str) -> str:
    """Wrap an answer from :func:`normalize_answer` in delimiters, for the prompt of the next agent."""
    return f"<<<ANSWER {step_name}>>>\n{answer}\n<<<END OF ANSWER>>>"


def _require_known_facts(pairs: frozenset[PlanWorkPair], brief: Brief) -> None:
    """Raise :class:`MalformedJson` if a pair names an id that ``brief`` does not contain."""
    theory_ids = {fact.id for fact in brief.theory}
    work_ids = {fact.id for fact in brief.work}
    for pair in sorted(pairs):
        if pair.theory not in theory_ids:
            raise MalformedJson(f"$.pairs: expected an id of the theory, found {pair.theory[:20]!r}")
        if pair.work not in work_ids:
            raise MalformedJson(f"$.pairs: expected ids of the work, found {pair.work[:20]!r}")
