"""Matches work with items of a plan by comparing titles, without a model.

Deterministic. A work's body must never count for more than a hint beside its title, since anybody may write it.
"""

import re
from collections import Counter
from collections.abc import Callable
from collections.abc import Set as AbstractSet
from itertools import chain
from math import fsum, log

from bot.crews.brief import Brief, Pair, Theory, TheoryFact, WorkFact
from bot.crews.port import Finished, Job, Step
from bot.record.draft import Engine
from bot.text.words import keys, stem

THRESHOLD = 0.55
"""Similarity from which two titles match; chosen with the labelled briefs of ``tests/crews``."""
BODY_WEIGHT = 0.25
"""The weight of a shared word that only the work's body has."""

_NUMBER = re.compile(r"(?<![#\w])[0-9]+(?:[.,][0-9]+)*")
_UNDOING = frozenset(
    stem(word)
    for word in (
        *("remove", "removal", "drop", "delete", "revert", "deprecate", "disable", "forbid"),
        *("supprimer", "suppression", "retirer", "retrait", "enlever", "annuler", "annulation"),
        *("desactiver", "abandonner", "interdire"),
    )
)
"""Removing a thing is not the same as making it."""
_ASPECTS = frozenset(
    stem(word)
    for word in (
        *("test", "tests", "testing", "document", "documentation", "docs", "doc", "benchmark"),
        *("bench", "typo", "crash", "bug", "flaky", "fix", "release", "translate", "translation"),
        *("lint", "rename", "refactor", "design", "review", "example"),
        *("tester", "documenter", "coquille", "plantage", "correctif", "corriger", "traduire"),
        *("traduction", "renommer", "exemple", "publier", "relecture"),
    )
)
"""Words that change what a title is about: the tests of a parser are not the parser."""


def alike(brief: Brief) -> tuple[Pair, ...]:
    """The pairs with similar titles, in the order of the work.

    Each work is paired with the one item that is most similar. Lines that only name items are not compared, nor is work
    that a task or a heading names.
    """
    named = {
        work for item in brief.theory if item.kind is not Theory.REFERENCE for work in item.refers
    }
    scale = _Scale(brief)
    found = (scale.best(work) for work in brief.work if work.id not in named)
    return tuple(pair for pair in found if pair is not None)


class _Scale:
    """The weight of each word of a brief: the more of its texts contain a word, the less it weighs."""

    def __init__(self, brief: Brief) -> None:
        items = [
            (item, {*keys(item.words)})
            for item in brief.theory
            if item.kind is not Theory.REFERENCE
        ]
        texts = [*(words for _, words in items), *({*keys(fact.title)} for fact in brief.work)]
        seen = Counter(chain.from_iterable(texts))
        self.weights = {word: log(1 + len(texts) / times) for word, times in seen.items()}
        self.items = [(item, words, self._weight(words)) for item, words in items]

    def best(self, work: WorkFact) -> Pair | None:
        """The item most similar to ``work``; if two are equal, the task, then the first."""
        title, body = {*keys(work.title)}, {*keys(work.body)}
        whole = self._weight(title)
        best: Pair | None = None
        rank = (THRESHOLD, False)
        for item, words, weight in self.items:
            shared = words & title
            if (
                not shared
                or _another(item, words, title)
                or _numbered_otherwise(item, work, len(shared))
            ):
                continue
            part = self._weight(shared)
            hint = BODY_WEIGHT * self._weight((words - title) & body)
            likeness = 0.6 * min(1.0, (part + hint) / weight) + 0.4 * part / whole
            if (likeness, item.kind is Theory.TASK) > rank:
                rank = (likeness, item.kind is Theory.TASK)
                best = Pair(item.id, work.id)
        return best

    def _weight(self, words: AbstractSet[str]) -> float:
        """The sum is exact, so it does not depend on the order of a set."""
        return fsum(self.weights[word] for word in words)


def _numbered_otherwise(item: TheoryFact, work: WorkFact, shared: int) -> bool:
    """True for ``Upgrade to 3.13`` and ``Upgrade to 3.12``; with one ``shared`` word, also if only one has a number."""
    ours, theirs = (set(_NUMBER.findall(text)) for text in (item.words, work.title))
    return bool(ours or theirs if shared == 1 else ours and theirs) and ours.isdisjoint(theirs)


def _another(item: TheoryFact, words: AbstractSet[str], title: AbstractSet[str]) -> bool:
    """True if the two are about different things although they share words."""
    if (words ^ title) & _ASPECTS or bool(words & _UNDOING) != bool(title & _UNDOING):
        return True
    if len(words & title) > 1:
        return False
    return len(words) + len(title) > (2 if item.kind is Theory.HEADING else 3)


class TitleMatcher:
    """Implements :class:`bot.crews.port.Crews` without a process or a model, for when no crew is set up."""

    async def run(self, job: Job, stepped: Callable[[Step], None]) -> Finished:
        return Finished(alike(job.brief), Engine.TEMPLATE)

    async def close(self) -> None:
        pass
