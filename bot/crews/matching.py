"""Matches work with lines of a plan by comparing their words, without a model. Deterministic."""

import re
from collections import defaultdict
from collections.abc import Callable, Iterator

from bot.crews.brief import Brief, Pair, Theory, TheoryFact, WorkFact
from bot.crews.port import Finished, Job, Step
from bot.record.draft import DraftEngine
from bot.text.tfidf import TermCounts, TfidfIndex, count_terms
from bot.vocabulary import FactId, ItemState

THRESHOLD = 0.17
"""The lowest score of a pair."""
NEAR_BEST = 0.8
"""Further work for a line needs this share of the line's best score."""
AGAINST_BOX = 0.5
"""The lowest score of a pair that shares one word and contradicts the line's box. Most boxes are right."""

_VERSION = re.compile(r"[0-9]+(?:\.[0-9]+)+")


def alike(brief: Brief) -> tuple[Pair, ...]:
    """The pairs with similar words, in the order of the work.

    Work gets its best line; of equal ones the first task. It also gets each line whose best work it is, if its
    title has several of that line's words. Lines that only name items are not compared, nor is work that a task or a
    heading names.
    """
    candidates = [*_candidates(brief)]
    tasks = {line.id for line in brief.theory if line.kind is Theory.TASK}
    best = defaultdict[FactId, float](float)
    for pair, score, _ in candidates:
        best[pair.theory] = max(best[pair.theory], score)
    first = {pair.work: pair for pair, _, _ in reversed(candidates)}
    return tuple(
        pair
        for pair, score, in_title in candidates
        if (pair == first[pair.work] and score >= NEAR_BEST * best[pair.theory])
        or (in_title > 1 and score == best[pair.theory] and pair.theory in tasks)
    )


def _candidates(brief: Brief) -> Iterator[tuple[Pair, float, int]]:
    """Each possible pair, its score, and how many of the line's words the title has. Each work's best is first."""
    lines = [
        one for kind in (Theory.TASK, Theory.HEADING) for one in brief.theory if one.kind is kind
    ]
    named = {work for line in lines for work in line.refers}
    texts: dict[TheoryFact | WorkFact, TermCounts] = {
        line: count_terms(line.words) for line in lines
    }
    texts |= {work: count_terms(work.title, work.body) for work in brief.work}
    index = TfidfIndex(texts.items())
    for work in brief.work:
        if work.id in named:
            continue
        for line, score in index.search(texts[work]):
            if score < THRESHOLD:
                break
            if isinstance(line, TheoryFact) and not _other_version(line, work):
                shared = len(texts[line].keys() & texts[work].keys())
                against = line.ticked is (work.state is ItemState.OPEN)
                if shared > 1 or not against or score >= AGAINST_BOX:
                    yield (
                        Pair(line.id, work.id),
                        score,
                        len(texts[line].keys() & count_terms(work.title)),
                    )


def _other_version(line: TheoryFact, work: WorkFact) -> bool:
    """True for ``Upgrade to 3.13`` and ``Upgrade to 3.12``: numbers are no keys."""
    ours, theirs = ({*_VERSION.findall(text)} for text in (line.words, work.title))
    return bool(ours and theirs) and ours.isdisjoint(theirs)


class WordMatcher:
    """Implements :class:`bot.crews.port.Crews` without a process or a model, for when no crew is set up."""

    async def run(self, job: Job, stepped: Callable[[Step], None]) -> Finished:
        return Finished(alike(job.brief), DraftEngine.TEMPLATE)

    async def close(self) -> None:
        pass
