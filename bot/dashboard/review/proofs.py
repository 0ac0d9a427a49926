"""Fits verdicts and proofs to the viewer. They may quote code, and costs are only for those who may write."""

from collections.abc import Iterable, Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Permission, RepoId, Visibility
from bot.dashboard.hidden_characters import reveal_hidden_characters
from bot.dashboard.page import Viewer
from bot.dashboard.review.rows import PullRow
from bot.features.agents.runs.plan_review.report import PlanReviewReport
from bot.features.oversight.review.builder import describe_warnings
from bot.features.oversight.review.data import ReviewWarning
from bot.features.pulls.merging.pins.pin_test_install_texts import (
    list_pin_repos,
)
from bot.findings.detail import FindingDetail
from bot.findings.finding import Finding
from bot.findings.wording import WordedVerdict
from bot.record.proof import clean_proof, clean_record
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS


async def may_read_code(repo: RepoId, viewer: Viewer) -> bool:
    # A dashboard that shows every repository to everybody still shows no private code.
    repository = viewer.audience.state.repositories.get(repo)
    is_public = repository is not None and repository.snapshot.visibility is Visibility.PUBLIC
    return is_public or await viewer.has_permission(Permission.READ, repo)


async def list_readable_pin_repos(pulls: Iterable[IssueId], viewer: Viewer) -> set[RepoId]:
    """List the repositories that the pins of ``pulls`` concern, and whose code the viewer may read."""
    repos = {repo for pull in pulls for repo in list_pin_repos(pull, viewer.audience.state)}
    return await select_readable_repos(repos, viewer)


async def select_readable_repos(repos: set[RepoId], viewer: Viewer) -> set[RepoId]:
    return {repo for repo in sorted(repos & viewer.sees) if await may_read_code(repo, viewer)}


async def fit_warnings(plan: IssueId, warnings: Sequence[Finding], viewer: Viewer) -> list[ReviewWarning]:
    """Word ``warnings`` with the evidence that the viewer may see, and reveal the hidden characters in that."""
    audience = viewer.audience
    repos = {repo for warning in warnings if warning.item for repo in (warning.item.repo, *warning.sources)}
    readable = await select_readable_repos(repos, viewer)
    worded = describe_warnings(plan, warnings, audience, audience.state.policy.language, readable)
    return [replace(row, details=clean_record(row.details, reveal_hidden_characters)) for row in worded]


def fit_proofs(row: PullRow) -> None:
    """Take what the viewer may not see out of ``row``, and reveal the hidden characters in the rest."""
    for issue in row.issues:
        issue.verdict = _fit_verdict(issue.verdict, row)
        issue.copy_facts = _fit_details(issue.copy_facts, row)
    row.verdict = row.verdict and _fit_verdict(row.verdict, row)
    for pushed in row.list_pushed_commits():
        pushed.remarks = [*_fit_details(pushed.remarks, row)]
        proof = pushed.proof if row.may_read_code else None
        if proof and proof.review and not row.may_merge:
            proof = replace(proof, review=replace(proof.review, dollars=None))
        pushed.proof = clean_proof(proof, reveal_hidden_characters) if proof else None


async def fit_plan_review(review: PlanReviewReport, plan: IssueId, viewer: Viewer) -> PlanReviewReport:
    stored = PLAN_REVIEWS.of(viewer.audience.state).get(plan)
    may_read = stored is not None and all([await may_read_code(repo, viewer) for repo in stored.quotable_repos])
    may_see_cost = viewer.operator or await viewer.has_permission(Permission.WRITE, plan.repo)
    return replace(
        review,
        findings=clean_record(review.findings, reveal_hidden_characters) if may_read else (),
        dollars=review.dollars if may_see_cost else None,
    )


def _fit_verdict(verdict: WordedVerdict, row: PullRow) -> WordedVerdict:
    reasons = (replace(reason, details=_fit_details(reason.details, row)) for reason in verdict.reasons)
    return replace(verdict, reasons=tuple(reasons))


def _fit_details(details: Iterable[FindingDetail], row: PullRow) -> tuple[FindingDetail, ...]:
    if not row.may_read_code:
        return ()
    return tuple(clean_record(detail, reveal_hidden_characters) for detail in details)
