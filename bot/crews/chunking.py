"""Divides a brief that is too large for one call into chunks, and merges the answers. All functions are pure.

The chunks of a matching together contain every combination of a line and a piece of work. A later step that
does not fit gets only the facts of the pairs that it is about.
"""

from collections.abc import Callable, Iterable, Sequence
from copy import replace
from itertools import chain

from bot.basics.vocabulary import FactId
from bot.crews.answers import (
    Matching,
    Part,
    Review,
    build_matches,
    parse_matched_pairs,
    parse_reviewed_pairs,
    serialize_answer,
)
from bot.crews.brief import Brief, PlanLineKind, PlanWorkPair, TheoryFact, drop_unpaired_finds
from bot.crews.serialization import parse_dataclass
from bot.record.draft import DraftPurpose

ANSWER_TOKENS_PER_ITEM = 40
"""An estimate of how much a model writes about one item of a document. Many items get no sentence."""
MIN_CANDIDATES = 10
"""The number of unlinked items that a model gets however small its context is."""


def select_candidates(brief: Brief, role: Part, previous_answer: str | None, fits: Callable[[Brief], bool]) -> Brief:
    """Return ``brief`` with those finds of its search that an agent gets after ``previous_answer``.

    The first step gets the likeliest ones that fit into one call: a model with a small context would otherwise spend
    its whole budget on them. Later steps get those that the previous answer is about.
    """
    if previous_answer is not None:
        is_review = role is Part.REVIEW
        pairs = parse_matched_pairs(previous_answer) if is_review else chain(*parse_reviewed_pairs(previous_answer))
        return drop_unpaired_finds(brief, pairs)
    candidate_ids = brief.search.added if brief.search else ()
    while len(candidate_ids) > MIN_CANDIDATES and not fits(brief):
        kept_count = max(MIN_CANDIDATES, len(candidate_ids) * 3 // 4)
        dropped_ids = set(candidate_ids[kept_count:])
        candidate_ids = candidate_ids[:kept_count]
        brief = replace(brief, work=tuple(work for work in brief.work if work.id not in dropped_ids))
    return brief


def divide_brief(
    brief: Brief, role: Part, previous_answer: str | None, fits: Callable[[Brief], bool], answer_tokens: int
) -> list[Brief]:
    """Return the chunks of ``brief`` that an agent is asked about after ``previous_answer``.

    The brief is halved until ``fits`` accepts each chunk, and each answer will fit into ``answer_tokens``. One
    line with one piece of work is never divided.
    """
    if previous_answer is not None:
        pending_pairs = (
            parse_matched_pairs(previous_answer) if role is Part.REVIEW else parse_reviewed_pairs(previous_answer)[1]
        )
        pairs = _filter_pairs_in_brief(pending_pairs, brief)
        if not pairs:
            return []
        if _needs_longer_answer(brief, answer_tokens) or not fits(brief):
            fact_ids = {fact for pair in pairs for fact in pair}
            brief = _keep_lines(brief, [fact for fact in brief.theory if fact.id in fact_ids])
            if role is Part.REVIEW:
                brief = replace(brief, work=tuple(fact for fact in brief.work if fact.id in fact_ids))
    line_count = len(brief.theory)
    work_count = len(brief.work)
    has_too_many_lines = line_count > 1 and _needs_longer_answer(brief, answer_tokens)
    if not has_too_many_lines and (max(line_count, work_count) <= 1 or fits(brief)):
        return [brief]
    # Work takes about twice the room of a line.
    if has_too_many_lines or (line_count > 1 and (work_count <= 1 or line_count > 2 * work_count)):
        halves = [
            _keep_lines(brief, half) for half in (brief.theory[: line_count // 2], brief.theory[line_count // 2 :])
        ]
    else:
        halves = [replace(brief, work=half) for half in (brief.work[: work_count // 2], brief.work[work_count // 2 :])]
    return [chunk for half in halves for chunk in divide_brief(half, role, previous_answer, fits, answer_tokens)]


def _needs_longer_answer(brief: Brief, answer_tokens: int) -> bool:
    """Return whether the sentences about the lines of ``brief`` will probably take more than ``answer_tokens``."""
    if brief.judges_suggestions:
        return False
    open_lines = [line for line in brief.theory if line.kind is not PlanLineKind.HEADING and not line.names_its_work]
    return brief.purpose is DraftPurpose.LINK_THEORY and len(open_lines) * ANSWER_TOKENS_PER_ITEM > answer_tokens


def _keep_lines(brief: Brief, lines: Sequence[TheoryFact]) -> Brief:
    """Return ``brief`` with only ``lines``. One whose heading or task is not among them gets that one's words."""
    kept_ids = {line.id for line in lines}
    lost_words = {line.id: line.words for line in brief.theory if line.id not in kept_ids}
    theory = (replace(line, heading=lost_words[line.under]) if line.under in lost_words else line for line in lines)
    return replace(brief, theory=tuple(theory))


def narrow_answer(role: Part, answer: str, brief: Brief) -> str:
    """Return ``answer`` reduced to what it says about the facts of ``brief``."""
    if role is Part.MATCHING:
        return _merge_matchings([parse_dataclass(Matching, answer)], brief)
    line_ids = {fact.id for fact in brief.theory}
    work_ids = {fact.id for fact in brief.work}
    judgements = (
        replace(
            judgement,
            right=tuple(work_id for work_id in judgement.right if work_id in work_ids),
            wrong=tuple(work_id for work_id in judgement.wrong if work_id in work_ids),
        )
        for judgement in parse_dataclass(Review, answer).pairs
        if judgement.theory in line_ids
    )
    return serialize_answer(Review(tuple(judgement for judgement in judgements if judgement.right or judgement.wrong)))


def merge_answers(role: Part, answers: Sequence[tuple[Brief, str]], brief: Brief) -> str:
    """Merge the answers about the chunks of ``brief`` into one. Each comes with its chunk."""
    narrowed = [(chunk, narrow_answer(role, answer, chunk)) for chunk, answer in answers]
    if role is Part.REVIEW:
        reviews = (parse_dataclass(Review, answer) for _, answer in narrowed)
        return serialize_answer(Review(tuple(judgement for review in reviews for judgement in review.pairs)))
    matchings = [(chunk, parse_dataclass(Matching, answer)) for chunk, answer in narrowed]
    # With only some of the work, a model misses what the rest does. So a gap must be one in each chunk, without work.
    doubted_ids: set[FactId] = set()
    for chunk, matching in matchings:
        if len(chunk.work) < len(brief.work):
            gap_ids = {found.theory for found in matching.pairs if found.missing and not found.work}
            doubted_ids.update(line.id for line in chunk.theory if line.id not in gap_ids)

    def drop_doubted_gaps(matching: Matching) -> Matching:
        matches = (replace(found, missing="") if found.theory in doubted_ids else found for found in matching.pairs)
        return replace(matching, pairs=tuple(matches))

    return _merge_matchings([drop_doubted_gaps(matching) for _, matching in matchings], brief)


def _filter_pairs_in_brief(pairs: Iterable[PlanWorkPair], brief: Brief) -> frozenset[PlanWorkPair]:
    line_ids = {fact.id for fact in brief.theory}
    work_ids = {fact.id for fact in brief.work}
    return frozenset(pair for pair in pairs if pair.theory in line_ids and pair.work in work_ids)


def _merge_matchings(matchings: Sequence[Matching], brief: Brief) -> str:
    """Return what ``matchings`` say about the facts of ``brief`` as one answer, with the first summary."""
    matches = [item_match for matching in matchings for item_match in matching.pairs]
    pairs = (pair for item_match in matches for pair in item_match.pairs)
    merged = build_matches(brief, pairs, (item_match.explanation for item_match in matches))
    return serialize_answer(
        Matching(merged, next((matching.summary for matching in matchings if matching.summary), ""))
    )
