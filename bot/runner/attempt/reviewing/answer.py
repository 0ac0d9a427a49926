"""Reads a reviewer's answer, and verifies the places that it names."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from bot.basics.record import replace
from bot.crews.llm.answer_parsing import parse_model_answer
from bot.crews.serialization import MalformedJson
from bot.record.proof import MAX_PROOF_ROWS, CriterionAnswer, CriterionStatus, ModelReview, ReviewObjection
from bot.text.code_places import split_place

LineCounts = Mapping[str, int]
"""The number of lines in files of the reviewed commit, by path. A file that the change deletes has 0."""


@dataclass(frozen=True, slots=True)
class _WrittenCriterion:
    number: int
    status: str
    place: str | None = None
    reason: str | None = None


@dataclass(frozen=True, slots=True)
class _WrittenObjection:
    problem: str
    place: str | None = None


@dataclass(frozen=True, slots=True)
class _WrittenAnswer:
    findings: tuple[_WrittenObjection, ...]
    criteria: tuple[_WrittenCriterion, ...] = ()
    """The review of a plan has none."""


def read_review_answer(text: str, criteria: Sequence[str], profile: str) -> ModelReview:
    """Return the review in ``text``, whose places are not verified yet. Raises MalformedJson with what to correct.

    The answer names ``criteria`` by their numbers, from 1, so that it cannot reword one or leave one out.
    """
    answer = parse_model_answer(_WrittenAnswer, text)
    rows = sorted(answer.criteria, key=lambda row: row.number)
    if [row.number for row in rows] != [*range(1, len(criteria) + 1)]:
        raise MalformedJson(f"$.criteria: expected each number from 1 to {len(criteria)} once")
    answers = (
        CriterionAnswer(criterion, _read_status(row), row.place or "", row.reason or "")
        for criterion, row in zip(criteria, rows, strict=True)
    )
    objections = [
        ReviewObjection(row.problem.strip(), row.place or "") for row in answer.findings if row.problem.strip()
    ]
    return ModelReview(profile, criteria=tuple(answers), findings=tuple(objections[:MAX_PROOF_ROWS]))


def _read_status(row: _WrittenCriterion) -> CriterionStatus:
    try:
        return CriterionStatus(re.sub("[ _]", "-", row.status.strip().lower()))
    except ValueError:
        raise MalformedJson(
            f'the status of criterion {row.number}: expected "met", "not-met" or "cannot-tell"'
        ) from None


def list_named_paths(review: ModelReview) -> set[str]:
    """List the files whose lines :func:`verify_places` needs. They are a model's words: never open them as paths."""
    places = [row.place for row in review.criteria] + [row.place for row in review.findings]
    return {split_place(place)[0] for place in places} - {""}


def list_unproven_criteria(review: ModelReview, line_counts: LineCounts) -> list[int]:
    """List the numbers of the criteria that are called met without a place that exists."""
    return [
        number
        for number, row in enumerate(review.criteria, 1)
        if row.status is CriterionStatus.MET and not _is_exact_place(row.place, line_counts)
    ]


def verify_places(review: ModelReview, line_counts: LineCounts) -> ModelReview:
    """Return ``review`` without the places that do not exist.

    "Met" without a place becomes "cannot tell". A complaint stays, since what is missing has no place.
    """
    unproven = list_unproven_criteria(review, line_counts)
    criteria = (
        replace(
            row,
            place=_verify_place(row.place, line_counts),
            status=CriterionStatus.CANNOT_TELL if number in unproven else row.status,
        )
        for number, row in enumerate(review.criteria, 1)
    )
    objections = (replace(row, place=_verify_place(row.place, line_counts)) for row in review.findings)
    return replace(review, criteria=tuple(criteria), findings=tuple(objections))


def _is_exact_place(place: str, line_counts: LineCounts) -> bool:
    """Return whether ``place`` names a line that exists, or a file that has no lines."""
    path, line = split_place(place)
    return bool(_verify_place(place, line_counts)) and (line is not None or not line_counts[path])


def _verify_place(place: str, line_counts: LineCounts) -> str:
    """Return ``place`` as ``PATH:LINE`` or ``PATH``, or nothing if it does not exist."""
    path, line = split_place(place)
    if path not in line_counts:
        return ""
    if line is None or not line_counts[path]:
        return path
    return f"{path}:{line}" if 1 <= line <= line_counts[path] else ""
