"""Decides which paper a reference means, and what differs. A search alone does not tell: it always has results."""

import re
from collections.abc import Iterable
from enum import StrEnum

from bot.features.drafts.research.references import Reference
from bot.frozen import dataclass
from bot.orchestrator.runtime.library import Paper, extract_keywords, split_normalized_words

WITH_AUTHOR = 0.55
ALONE = 0.8
"""The share of words that two titles need in common: if they share an author, and if not."""


class Verdict(StrEnum):
    FOUND = "found"
    DIFFERS = "differs"
    REGISTERED = "registered"
    """The DOI exists, but Crossref has no details to compare."""
    NOT_FOUND = "not-found"
    NOT_CHECKED = "not-checked"


@dataclass(frozen=True, slots=True)
class Checked:
    """``differs``: some of title, year and authors."""

    reference: Reference
    verdict: Verdict
    paper: Paper | None = None
    differs: tuple[str, ...] = ()


def compared(reference: Reference, paper: Paper) -> Checked:
    """Compare a reference with a paper. A field that either lacks does not count as different."""
    wrong = {
        "title": reference.title and paper.title and not is_title(reference.title, paper),
        "year": reference.year and paper.years and reference.year not in paper.years,
        "authors": paper.authors and not all(_wrote(name, paper) for name in reference.authors),
    }
    differs = tuple(name for name, one in wrong.items() if one)
    return Checked(reference, Verdict.DIFFERS if differs else Verdict.FOUND, paper, differs)


def nearest(reference: Reference, papers: Iterable[Paper]) -> Checked:
    best = max(papers, key=lambda one: (_score(reference, one), one.id), default=None)
    if best is None or not _score(reference, best):
        return Checked(reference, Verdict.NOT_FOUND)
    return compared(reference, best)


def is_title(title: str, paper: Paper) -> bool:
    """Whether ``title`` is the paper's, with or without its subtitle."""
    return spelling(title) in (spelling(paper.title), spelling(_main(paper)))


def spelling(title: str) -> str:
    """Normalize a title: case, accents, hyphens, a leading article, and British or American spelling."""
    text = re.sub(
        "^(?:the|an?) ", "", " ".join(split_normalized_words(title.replace("&", " and ")))
    )
    return text.replace(" ", "").replace("z", "s").replace("our", "or").replace("ll", "l")


def _score(reference: Reference, paper: Paper) -> float:
    """0 if ``paper`` cannot be meant."""
    if reference.authors and not paper.authors:  # such as a chapter with a common title
        return 0
    shared = any(_wrote(name, paper) for name in reference.authors)
    ours = _stems(reference.title)
    theirs = (_stems(paper.title), _stems(_main(paper)))
    likeness = max(2 * len(ours & one) / (len(ours) + len(one) or 1) for one in theirs)
    if likeness < (WITH_AUTHOR if shared else ALONE) and not is_title(reference.title, paper):
        return 0
    whole = spelling(reference.title) == spelling(paper.title)
    right = 3 - len(compared(reference, paper).differs)
    return likeness + 0.5 * shared + 0.2 * whole + 0.1 * right


def _main(paper: Paper) -> str:
    return re.split(r"[:?] | [—–-] | \(", paper.title)[0]


def _stems(title: str) -> set[str]:
    return {
        word.removesuffix("s")[:6]
        for word in extract_keywords(re.sub("(?i)(?<=multi)-", "", title))
    }


def _wrote(name: str, paper: Paper) -> bool:
    return any(
        {*split_normalized_words(name)} <= {*split_normalized_words(author)}
        for author in paper.authors
    )
