"""Lists the sections of the review's page, without what its first card says in another place."""

from copy import replace

from bot.basics.vocabulary import Language
from bot.dashboard.review.overview import Overview
from bot.features.oversight.review.data import MissingIssue, Review, VerdictRow
from bot.features.oversight.review.sections import Section, SectionKind, list_sections
from bot.findings.kinds import Verdict


def list_page_sections(review: Review, overview: Overview, language: Language) -> list[Section]:
    """List the sections of ``review``, which must be fitted to the viewer already."""
    unrepeated = replace(
        review,
        verdicts=[_drop_failures(row, overview) for row in review.verdicts],
        missing=[_drop_repeated_turn(issue, overview) for issue in review.missing],
    )
    # An issue with no problems found has its verdict beside its diff.
    return [row for row in list_sections(unrepeated, language) if row.kind is not SectionKind.NOTHING_FOUND]


def _drop_failures(row: VerdictRow, overview: Overview) -> VerdictRow:
    """Return ``row`` without the failing tests that stop a merge, since these stand among its obstacles."""
    failures = [obstacle.failure for obstacle in overview.merge.obstacles]
    reasons = tuple(reason for reason in row.verdict.reasons if reason not in failures)
    results = (reason.cause.weight.verdict for reason in reasons)
    result = min(results, key=lambda verdict: verdict.rank, default=Verdict.NOTHING_FOUND)
    return replace(row, verdict=replace(row.verdict, result=result, reasons=reasons))


def _drop_repeated_turn(issue: MissingIssue, overview: Overview) -> MissingIssue:
    is_next_step = issue.turn is not None and issue.turn["words"] == overview.next_step.words
    is_warned_of = any(row.item == issue.item and not row.has_own_topic for row in overview.merge.warnings)
    return replace(issue, turn=None) if is_next_step or is_warned_of else issue
