"""Formats verdicts and a model's reviews for the terminal. Foreign text never begins a line."""

from collections.abc import Iterable, Iterator

from bot.basics.vocabulary import Language
from bot.features.agents.runs.plan_review.report import PlanReviewReport
from bot.findings.wording import Remark, WordedVerdict, word_findings, word_unshown_names
from bot.record.proof import MAX_PROOF_TEXT_CHARS
from bot.text.escape import quote_as_code


def format_reasons(verdict: WordedVerdict) -> Iterator[str]:
    for reason in verdict.reasons:
        yield f"    {reason.words}"
        yield from format_remarks(reason.details, indent=6)


def format_plan_review(review: PlanReviewReport) -> Iterator[str]:
    yield review.words
    yield from format_remarks(word_findings(review.findings, Language.ENGLISH), indent=2)
    if review.seconds:
        yield f"  {format_review_cost(review.seconds, review.dollars)}"


def format_review_cost(seconds: float, dollars: float | None) -> str:
    cost = "" if dollars is None else f" and cost ${dollars:.2f}"
    return f"The review took {seconds:.0f} s{cost}."


def format_remarks(remarks: Iterable[Remark], *, indent: int) -> Iterator[str]:
    margin = " " * indent
    for remark in remarks:
        names = ", ".join(quote_as_code(name, MAX_PROOF_TEXT_CHARS) for name in remark.names)
        more = word_unshown_names(remark, len(remark.names), Language.ENGLISH)
        yield f"{margin}{remark.words} {names} {more}".rstrip()
        for line in remark.quote.splitlines():
            yield f"{margin}> {line}"
