"""Decides which paper a reference means, and which of its fields differ.

A search alone does not tell that, since it always has results.
"""

import re
from collections.abc import Iterable
from enum import StrEnum

from bot.basics.record import Record
from bot.features.plans.drafts.research.references import PaperReference
from bot.orchestrator.runtime.paper_library import Paper, extract_keywords, split_normalized_words

MIN_SIMILARITY_WITH_AUTHOR = 0.55
"""The share of words that two titles need in common if they have an author in common."""
MIN_SIMILARITY_WITHOUT_AUTHOR = 0.8
"""The share of words that two titles need in common if they have no author in common."""


class ReferenceStatus(StrEnum):
    FOUND = "found"
    DIFFERS = "differs"
    REGISTERED = "registered"
    """The DOI exists, but Crossref has no details to compare."""
    NOT_FOUND = "not-found"
    NOT_CHECKED = "not-checked"


class CheckedReference(Record):
    """A reference with the status of its check, and the paper that was found for it."""

    reference: PaperReference
    status: ReferenceStatus
    paper: Paper | None = None
    differs: tuple[str, ...] = ()
    """The names of the fields in which the reference and the paper differ, such as title, year and authors."""


def compare_with_paper(reference: PaperReference, paper: Paper) -> CheckedReference:
    """Compare a reference with a paper. A field that either lacks does not count as different."""
    mismatches = {
        "title": reference.title and paper.title and not is_title_of_paper(reference.title, paper),
        "year": reference.year and paper.years and reference.year not in paper.years,
        "authors": paper.authors and not all(_is_author_of(name, paper) for name in reference.authors),
    }
    differs = tuple(name for name, is_mismatch in mismatches.items() if is_mismatch)
    return CheckedReference(reference, ReferenceStatus.DIFFERS if differs else ReferenceStatus.FOUND, paper, differs)


def match_closest_paper(reference: PaperReference, papers: Iterable[Paper]) -> CheckedReference:
    """Compare ``reference`` with the best match among ``papers``. The status is "not found" if none is close
    enough.
    """
    best = max(papers, key=lambda paper: (_score_match(reference, paper), paper.id), default=None)
    if best is None or not _score_match(reference, best):
        return CheckedReference(reference, ReferenceStatus.NOT_FOUND)
    return compare_with_paper(reference, best)


def is_title_of_paper(title: str, paper: Paper) -> bool:
    """Return whether ``title`` is the title of ``paper``, with or without its subtitle."""
    return normalize_title(title) in (normalize_title(paper.title), normalize_title(_get_title_without_subtitle(paper)))


def normalize_title(title: str) -> str:
    """Normalize a title: case, accents, hyphens, a leading article, and British or American spelling."""
    text = re.sub("^(?:the|an?) ", "", " ".join(split_normalized_words(title.replace("&", " and "))))
    return text.replace(" ", "").replace("z", "s").replace("our", "or").replace("ll", "l")


def _score_match(reference: PaperReference, paper: Paper) -> float:
    """Score how well ``paper`` matches ``reference``. The score is 0 if the reference cannot mean this paper."""
    if reference.authors and not paper.authors:  # such as a chapter with a common title
        return 0
    shares_author = any(_is_author_of(name, paper) for name in reference.authors)
    reference_stems = _extract_word_stems(reference.title)
    paper_stems = (_extract_word_stems(paper.title), _extract_word_stems(_get_title_without_subtitle(paper)))
    similarity = max(
        2 * len(reference_stems & stems) / (len(reference_stems) + len(stems) or 1) for stems in paper_stems
    )
    if similarity < (
        MIN_SIMILARITY_WITH_AUTHOR if shares_author else MIN_SIMILARITY_WITHOUT_AUTHOR
    ) and not is_title_of_paper(reference.title, paper):
        return 0
    is_same_title = normalize_title(reference.title) == normalize_title(paper.title)
    matching_fields = 3 - len(compare_with_paper(reference, paper).differs)
    return similarity + 0.5 * shares_author + 0.2 * is_same_title + 0.1 * matching_fields


def _get_title_without_subtitle(paper: Paper) -> str:
    return re.split(r"[:?] | [—–-] | \(", paper.title)[0]


def _extract_word_stems(title: str) -> set[str]:
    return {word.removesuffix("s")[:6] for word in extract_keywords(re.sub("(?i)(?<=multi)-", "", title))}


def _is_author_of(name: str, paper: Paper) -> bool:
    return any({*split_normalized_words(name)} <= {*split_normalized_words(author)} for author in paper.authors)
