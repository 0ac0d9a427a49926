"""Defines and validates the answers of a matching crew's agents, and passes them from one agent to the next.

An answer is checked before it is used: it must be JSON of the right shape, about facts of the brief. Its
sentences may still contain anything: :mod:`bot.crews.sentences` checks them before they are shown.
"""

from collections.abc import Iterable
from copy import replace
from dataclasses import dataclass
from enum import StrEnum
from textwrap import shorten

from bot.basics.vocabulary import FactId
from bot.crews.brief import Brief, Explanation, PlanWorkPair, TheoryFact
from bot.crews.llm.answer_parsing import parse_model_answer
from bot.crews.serialization import MalformedJson, parse_dataclass, serialize_dataclass
from bot.text.plain import to_plain_line

MAX_REASON_LENGTH = 300
"""The maximum length of the reviewer's reason for one rejection, in code points. The rest is cut off."""
MAX_EXPLANATION_LENGTH = 400
"""The maximum length of each field of an :class:`Explanation`, in code points."""
MAX_SUMMARY_LENGTH = 900


class Part(StrEnum):
    """The roles of the two agents of a matching crew, in the order in which they work."""

    MATCHING = "matching"
    REVIEW = "review"


@dataclass(frozen=True, slots=True)
class Match:
    """The matcher's claim that ``work`` implements the plan's item ``theory``, with an :class:`Explanation`."""

    theory: FactId
    work: tuple[FactId, ...]
    how: str = ""
    missing: str = ""
    conflict: str = ""

    @property
    def pairs(self) -> frozenset[PlanWorkPair]:
        return frozenset(PlanWorkPair(self.theory, work) for work in self.work)

    @property
    def explanation(self) -> Explanation:
        return Explanation(self.theory, how=self.how, missing=self.missing, conflict=self.conflict)


@dataclass(frozen=True, slots=True)
class Matching:
    """The matcher's answer, which lists the work that it found for each item of the plan."""

    pairs: tuple[Match, ...]
    summary: str = ""


@dataclass(frozen=True, slots=True)
class PairReview:
    """The reviewer's judgement of the work that was matched with one item of the plan."""

    theory: FactId
    right: tuple[FactId, ...] = ()
    wrong: tuple[FactId, ...] = ()
    why: str = ""
    """The explanation for the matcher of what is wrong. It may be empty."""


@dataclass(frozen=True, slots=True)
class Review:
    """The reviewer's answer about the matcher's pairs. A pair without a judgement counts as wrong."""

    pairs: tuple[PairReview, ...]


def parse_matched_pairs(answer: str) -> frozenset[PlanWorkPair]:
    """Return the pairs in a matcher's answer. Raises :class:`MalformedJson`."""
    return frozenset(pair for item_match in parse_dataclass(Matching, answer).pairs for pair in item_match.pairs)


def build_matches(
    brief: Brief, pairs: Iterable[PlanWorkPair], explanations: Iterable[Explanation]
) -> tuple[Match, ...]:
    """Return one match for each item of ``brief`` that has work or a sentence, in the brief's order.

    Of several sentences of one kind, the first counts. What is about facts outside of ``brief`` is left out.
    """
    paired = frozenset(pairs)
    matches = {
        item.id: Match(item.id, tuple(work.id for work in brief.work if (item.id, work.id) in paired))
        for item in brief.theory
    }
    for explanation in explanations:
        if earlier := matches.get(explanation.theory):
            matches[earlier.theory] = replace(
                earlier,
                how=earlier.how or explanation.how,
                missing=earlier.missing or explanation.missing,
                conflict=earlier.conflict or explanation.conflict,
            )
    return tuple(found for found in matches.values() if found.work or found.explanation.has_sentences)


def fit_match_to_item(item_match: Match, item: TheoryFact) -> Match:
    """Return what a model may say about ``item``. If the item names its own work, that is only a conflict."""
    return Match(item.id, (), conflict=item_match.conflict) if item.names_its_work else item_match


def parse_reviewed_pairs(answer: str) -> tuple[frozenset[PlanWorkPair], frozenset[PlanWorkPair]]:
    """Return the pairs that a reviewer's answer accepts, and those that it rejects. Raises :class:`MalformedJson`."""
    judgements = parse_dataclass(Review, answer).pairs
    right = frozenset(PlanWorkPair(judgement.theory, work) for judgement in judgements for work in judgement.right)
    wrong = frozenset(PlanWorkPair(judgement.theory, work) for judgement in judgements for work in judgement.wrong)
    return right, wrong


def normalize_answer(role: Part, text: str, brief: Brief, previous_answer: str | None) -> str:
    """Validate the model's answer in ``text``, and return it as JSON in its normal form.

    ``previous_answer`` is the answer that a review is about. Text around the JSON is removed, and so is
    work for items that name their own. Raises :class:`MalformedJson` with what
    the model has to correct.
    """
    if role is Part.MATCHING:
        return serialize_answer(_normalize_matching(parse_model_answer(Matching, text), brief))
    judgements = parse_model_answer(Review, text).pairs
    review = serialize_answer(
        Review(tuple(replace(judgement, why=judgement.why[:MAX_REASON_LENGTH]) for judgement in judgements))
    )
    right, wrong = parse_reviewed_pairs(review)
    pairs_to_review = parse_matched_pairs(previous_answer or "")
    if pairs_to_review and not pairs_to_review & (right | wrong):
        raise MalformedJson("$.pairs: expected a verdict on each pair of the matcher, found none")
    if right & wrong:
        raise MalformedJson("$.pairs: expected each pair to be right or wrong, found one that is both")
    return review


def _normalize_matching(matching: Matching, brief: Brief) -> Matching:
    _require_known_facts(matching, brief)
    items = {item.id: item for item in brief.theory}
    matches = (
        replace(
            item_match,
            how=_shorten_sentences(item_match.how, MAX_EXPLANATION_LENGTH),
            missing=_shorten_sentences(item_match.missing, MAX_EXPLANATION_LENGTH),
            conflict=_shorten_sentences(item_match.conflict, MAX_EXPLANATION_LENGTH),
        )
        for item_match in matching.pairs
    )
    fitting_matches = (fit_match_to_item(item_match, items[item_match.theory]) for item_match in matches)
    return Matching(
        tuple(item_match for item_match in fitting_matches if item_match.work or item_match.explanation.has_sentences),
        _shorten_sentences(matching.summary, MAX_SUMMARY_LENGTH),
    )


def _shorten_sentences(text: str, max_length: int) -> str:
    # It ends at a word, since the first digits of a number would name another item.
    line = shorten(to_plain_line(text, 2 * max_length), max_length, placeholder=" …", break_long_words=False)
    # A model may copy the dots that stand for a sentence in its prompt's example.
    return line if any(map(str.isalnum, line)) else ""


def serialize_answer(answer: Matching | Review) -> str:
    """Return ``answer`` as JSON with ``<`` and ``>`` escaped, so that no text in it can end its block in a prompt."""
    return serialize_dataclass(answer).replace("<", "\\u003c").replace(">", "\\u003e")


def render_answer_block(step_name: str, answer: str) -> str:
    """Wrap an answer from :func:`normalize_answer` in delimiters, for the prompt of the next agent."""
    return f"<<<ANSWER {step_name}>>>\n{answer}\n<<<END OF ANSWER>>>"


def _require_known_facts(matching: Matching, brief: Brief) -> None:
    """Raise :class:`MalformedJson` if ``matching`` has an id that ``brief`` does not contain."""
    theory_ids = {fact.id for fact in brief.theory}
    work_ids = {fact.id for fact in brief.work}
    for item_match in matching.pairs:
        if item_match.theory not in theory_ids:
            raise MalformedJson(f"$.pairs: expected an id of the theory, found {item_match.theory[:20]!r}")
        if unknown_ids := sorted({*item_match.work} - work_ids):
            raise MalformedJson(f"$.pairs: expected ids of the work, found {unknown_ids[0][:20]!r}")
