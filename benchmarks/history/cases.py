"""Reads the list of labelled commits and planted breaks, and selects from it."""

from collections.abc import Collection, Iterator
from dataclasses import dataclass
from pathlib import Path

import yaml

from benchmarks.history.mutations import Mutation

SOUND, DOUBTFUL = "sound", "doubtful"
"""The labels of commits. That of a break is its kind."""


@dataclass(frozen=True, slots=True)
class Case:
    """A commit to replay on its parent, or a break to plant on a commit."""

    repository: str
    commit: str
    label: str
    mutations: tuple[Mutation, ...] = ()

    @property
    def name(self) -> str:
        """The name of the case, and of its simulated repository, such as ``cors-5317ebe`` or ``cors-garbled``."""
        return f"{self.repository.partition('/')[2]}-{self.label if self.mutations else self.commit[:7]}"

    @property
    def repository_words(self) -> set[str]:
        return {self.repository, self.repository.partition("/")[2]}

    @property
    def kind_words(self) -> set[str]:
        return {self.name, self.label, "breaks" if self.mutations else "commits"}


def read_cases(file: Path) -> Iterator[Case]:
    for repository, listed in yaml.safe_load(file.read_text("utf-8")).items():
        for row in listed["commits"]:
            yield Case(repository, row["commit"], row["label"])
        for kind, mutations in listed.get("breaks", {}).items():
            yield Case(repository, listed["commits"][0]["commit"], kind, tuple(Mutation(**row) for row in mutations))


def select_cases(cases: Collection[Case], words: Collection[str]) -> list[Case]:
    """Return the cases that fit one of the repositories among ``words``, and one of the other words.

    Raises ValueError for a word that fits no case.
    """
    repositories = {word for case in cases for word in case.repository_words}.intersection(words)
    kinds = {word for case in cases for word in case.kind_words}.intersection(words)
    if unknown := set(words) - repositories - kinds:
        raise ValueError(f"no case fits {', '.join(sorted(unknown))}")
    return [
        case
        for case in cases
        if (not repositories or repositories & case.repository_words) and (not kinds or kinds & case.kind_words)
    ]
