"""Divides a step whose data do not fit the model's context into parts, and joins the answers. Pure functions.

The parts of a matching together contain every combination of a line and a piece of work. A review that does not fit
gets only the facts of the pairs that it judges.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from bot.crews.answers import Match, Matching, Part, Review, judged, matched, spelt
from bot.crews.brief import Brief, Pair
from bot.crews.strict_json import noun_of


def divided(
    brief: Brief, part: Part, before: str | None, fits: Callable[[Brief], bool]
) -> list[Brief]:
    """What an agent is asked about, after the answer ``before``. One line with one piece of work is never divided."""
    if before is not None:
        pending_pairs = matched(before) if part is Part.REVIEW else judged(before)[1]
        pairs = _inside(pending_pairs, brief)
        if not pairs:
            return []
        if part is Part.REVIEW and not fits(brief):
            ids = {fact for pair in pairs for fact in pair}
            theory = tuple(fact for fact in brief.theory if fact.id in ids)
            brief = replace(brief, theory=theory, work=tuple(w for w in brief.work if w.id in ids))
    lines = len(brief.theory)
    work = len(brief.work)
    if max(lines, work) <= 1 or fits(brief):
        return [brief]
    if lines > 1 and (work <= 1 or lines > 2 * work):  # work takes about twice the room of a line
        halves = [
            replace(brief, theory=half)
            for half in (brief.theory[: lines // 2], brief.theory[lines // 2 :])
        ]
    else:
        halves = [
            replace(brief, work=half) for half in (brief.work[: work // 2], brief.work[work // 2 :])
        ]
    return [one for half in halves for one in divided(half, part, before, fits)]


def narrowed(part: Part, answer: str, brief: Brief) -> str:
    """What ``answer`` says about the facts of ``brief``."""
    if part is Part.MATCHING:
        return _matching(_inside(matched(answer), brief), brief)
    lines = {fact.id for fact in brief.theory}
    work = {fact.id for fact in brief.work}
    verdicts = (
        replace(
            one,
            right=tuple(fact for fact in one.right if fact in work),
            wrong=tuple(fact for fact in one.wrong if fact in work),
        )
        for one in noun_of(Review, answer).pairs
        if one.theory in lines
    )
    return spelt(Review(tuple(one for one in verdicts if one.right or one.wrong)))


def joined(part: Part, answers: Sequence[str], brief: Brief) -> str:
    """One answer about ``brief`` from those about its parts, each narrowed to its part."""
    if part is Part.MATCHING:
        return _matching(frozenset().union(*map(matched, answers)), brief)
    return spelt(Review(tuple(one for answer in answers for one in noun_of(Review, answer).pairs)))


def _inside(pairs: Iterable[Pair], brief: Brief) -> frozenset[Pair]:
    lines = {fact.id for fact in brief.theory}
    work = {fact.id for fact in brief.work}
    return frozenset(pair for pair in pairs if pair.theory in lines and pair.work in work)


def _matching(pairs: frozenset[Pair], brief: Brief) -> str:
    matches = (
        Match(line.id, tuple(work.id for work in brief.work if (line.id, work.id) in pairs))
        for line in brief.theory
    )
    return spelt(Matching(tuple(one for one in matches if one.work)))
