"""Divides a brief that does not fit the model's context into chunks, and merges the answers. All functions are pure.

The chunks of a matching together contain every combination of a line and a piece of work. A review that does
not fit gets only the facts of the pairs that it judges.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from bot.crews.answers import Match, Matching, Part, Review, parse_matched_pairs, parse_reviewed_pairs, serialize_answer
from bot.crews.brief import Brief, PlanWorkPair
from bot.crews.strict_json import parse_dataclass


def divide_brief(brief: Brief, role: Part, previous_answer: str | None, fits: Callable[[Brief], bool]) -> list[Brief]:
    """Return the chunks of ``brief`` that an agent is asked about after ``previous_answer``.

    The brief is halved until ``fits`` accepts each chunk. One line with one piece of work is never divided.
    """
    if previous_answer is not None:
        pending_pairs = (
            parse_matched_pairs(previous_answer) if role is Part.REVIEW else parse_reviewed_pairs(previous_answer)[1]
        )
        pairs = _filter_pairs_in_brief(pending_pairs, brief)
        if not pairs:
            return []
        if role is Part.REVIEW and not fits(brief):
            fact_ids = {fact for pair in pairs for fact in pair}
            theory = tuple(fact for fact in brief.theory if fact.id in fact_ids)
            brief = replace(brief, theory=theory, work=tuple(fact for fact in brief.work if fact.id in fact_ids))
    line_count = len(brief.theory)
    work_count = len(brief.work)
    if max(line_count, work_count) <= 1 or fits(brief):
        return [brief]
    if line_count > 1 and (work_count <= 1 or line_count > 2 * work_count):  # work takes about twice the room of a line
        halves = [
            replace(brief, theory=half) for half in (brief.theory[: line_count // 2], brief.theory[line_count // 2 :])
        ]
    else:
        halves = [replace(brief, work=half) for half in (brief.work[: work_count // 2], brief.work[work_count // 2 :])]
    return [chunk for half in halves for chunk in divide_brief(half, role, previous_answer, fits)]


def narrow_answer(role: Part, answer: str, brief: Brief) -> str:
    """Return ``answer`` reduced to what it says about the facts of ``brief``."""
    if role is Part.MATCHING:
        return _serialize_pairs_as_matcher_answer(_filter_pairs_in_brief(parse_matched_pairs(answer), brief), brief)
    line_ids = {fact.id for fact in brief.theory}
    work_ids = {fact.id for fact in brief.work}
    verdicts = (
        replace(
            verdict,
            right=tuple(work_id for work_id in verdict.right if work_id in work_ids),
            wrong=tuple(work_id for work_id in verdict.wrong if work_id in work_ids),
        )
        for verdict in parse_dataclass(Review, answer).pairs
        if verdict.theory in line_ids
    )
    return serialize_answer(Review(tuple(verdict for verdict in verdicts if verdict.right or verdict.wrong)))


def merge_answers(role: Part, answers: Sequence[str], brief: Brief) -> str:
    """Merge the answers about the chunks of ``brief`` into one. Each must already be narrowed to its chunk."""
    if role is Part.MATCHING:
        return _serialize_pairs_as_matcher_answer(frozenset().union(*map(parse_matched_pairs, answers)), brief)
    return serialize_answer(
        Review(tuple(verdict for answer in answers for verdict in parse_dataclass(Review, answer).pairs))
    )


def _filter_pairs_in_brief(pairs: Iterable[PlanWorkPair], brief: Brief) -> frozenset[PlanWorkPair]:
    line_ids = {fact.id for fact in brief.theory}
    work_ids = {fact.id for fact in brief.work}
    return frozenset(pair for pair in pairs if pair.theory in line_ids and pair.work in work_ids)


def _serialize_pairs_as_matcher_answer(pairs: frozenset[PlanWorkPair], brief: Brief) -> str:
    """Return ``pairs`` in the format of the matcher's answer, in the order of the lines and the work in ``brief``."""
    matches = (
        Match(line.id, tuple(work.id for work in brief.work if (line.id, work.id) in pairs)) for line in brief.theory
    )
    return serialize_answer(Matching(tuple(line_match for line_match in matches if line_match.work)))
