"""Formats verdicts and a model's reviews for the terminal."""

from collections.abc import Iterator

from bot.basics.vocabulary import Language
from bot.cli.plans.remarks import format_remarks
from bot.features.agents.runs.plan_review.report import PlanReviewReport
from bot.findings.wording import WordedVerdict, word_objections


def format_reasons(verdict: WordedVerdict, max_names: int | None = None) -> Iterator[str]:
    for reason in verdict.reasons:
        yield f"    {reason.words}"
        yield from format_remarks(reason.details, indent=6, max_names=max_names)


def format_plan_review(review: PlanReviewReport) -> Iterator[str]:
    yield review.words
    yield from format_remarks(word_objections(review.findings, Language.ENGLISH), indent=2)
    if review.seconds:
        yield f"  {format_review_cost(review.seconds, review.dollars)}"


def format_review_cost(seconds: float, dollars: float | None) -> str:
    cost = "" if dollars is None else f" and cost ${dollars:.2f}"
    return f"The review took {seconds:.0f} s{cost}."
