"""Adds GitHub's diffs and checks, and the viewer's buttons to the review of a plan."""

import asyncio
from contextlib import suppress

from bot.dashboard.actions import describe_open_question
from bot.dashboard.cache import PageCache
from bot.dashboard.page import Page, PageData, Request, Viewer
from bot.dashboard.review.changes import BranchChanges, DiffFetcher
from bot.dashboard.review.diffs import reveal_hidden_characters
from bot.dashboard.review.outlook import try_fetch_listing
from bot.dashboard.review.overview import build_overview
from bot.dashboard.review.proofs import fit_plan_review, fit_proofs, may_read_code
from bot.dashboard.review.rows import CommitRow, PullRow, UnchangedRow, build_pull_row
from bot.dashboard.translation import message
from bot.errors import Outage
from bot.features.checks.issue_review import describe_verdict, list_verdicts
from bot.features.checks.review import describe_review, has_untested_commits
from bot.features.checks.review_data import (
    NamedItem,
    Review,
    UnchangedIssue,
)
from bot.features.claims.tools.answering import MAX_ANSWER_LENGTH
from bot.features.merging.arguments import CheckSummary
from bot.github.files.comparison import ComparedCommit
from bot.record.plain import from_plain, to_plain
from bot.state.feature_tables.merges import MergeStage
from bot.system.tasks import wait_for
from bot.text.issue_commits import BranchCommit, find_cancelling_commits
from bot.vocabulary import IssueId, Permission, RepoId

DIFF_TIMEOUT_SECONDS = 15.0
"""After this time the page shows the diffs that it has, without waiting for the others."""
MAX_LINES_PER_PAGE = 20_000
MAX_COMMIT_DIFFS_PER_PULL = 50
"""The most commits of one pull request that get a diff of their own. Its whole diff covers the others too."""


async def _show_review(viewer: Viewer, request: Request) -> PageData:
    plan = viewer.find_item(**request.path)
    parts = request.parts

    def compute(reader: Viewer) -> PageData:
        language = reader.audience.state.policy.language
        review: PageData = to_plain(describe_review(plan, reader.audience, language, reader.live))
        return review

    cached = await parts.get_shared(PageCache).get_or_compute(plan, viewer, compute, "review")
    review = from_plain(Review, cached)
    rows = [*map(build_pull_row, review.pull_requests)]
    review.pull_requests = rows
    for decision in review.decisions:
        decision.agent_decision = reveal_hidden_characters(decision.agent_decision)
    review.unchanged = [await _add_question(issue, viewer) for issue in review.unchanged]
    if review.plan_review:
        review.plan_review = await fit_plan_review(review.plan_review, plan, viewer)
    fetches = []
    for row in rows:
        pull = _find_item(row.item, viewer)
        await _prepare_row(row, pull, viewer)
        if row.may_read_code:
            fetches.append((row, pull))
    changes = parts.get_shared(DiffFetcher)

    async def add_all_changes() -> None:
        await asyncio.gather(*(_add_changes(row, pull, changes, viewer) for row, pull in fetches))
        await asyncio.gather(*(_add_checks(row, pull, changes, viewer) for row, pull in fetches))

    with suppress(TimeoutError):
        await wait_for(add_all_changes(), DIFF_TIMEOUT_SECONDS)
    _limit_lines(rows)
    for row in rows:
        fit_proofs(row)
    review.verdicts = list_verdicts(rows)
    is_plan = plan in viewer.audience.work.masters
    overview = await build_overview(
        plan, review, await try_fetch_listing(plan, viewer, parts), viewer
    )
    return {
        **to_plain(review),
        "overview": to_plain(overview),
        "is_plan": is_plan,
        "longest": MAX_ANSWER_LENGTH,
    }


def _find_item(item: NamedItem, viewer: Viewer) -> IssueId:
    owner, name = item.repository.split("/")
    return viewer.find_item(owner, name, item.number)


async def _add_question(issue: UnchangedIssue, viewer: Viewer) -> UnchangedRow:
    question = await describe_open_question(viewer, _find_item(issue.item, viewer))
    return UnchangedRow(issue.item, reveal_hidden_characters(issue.agent_reason), question)


async def _prepare_row(row: PullRow, pull: IssueId, viewer: Viewer) -> None:
    """Add what the viewer may do to ``row``."""
    state = viewer.audience.state
    repository = state.repositories[pull.repo]
    is_scan = (
        state.app is not None and state.app.is_accountless_scan
    )  # Its pages ask GitHub nothing.
    is_served = repository.installation is not None and not is_scan
    row.may_read_code = is_served and await may_read_code(pull.repo, viewer)
    row.may_ask = row.repairable and await viewer.has_permission(Permission.TRIAGE, pull.repo)
    row.may_merge = is_served and await viewer.has_permission(Permission.WRITE, pull.repo)
    stage = row.merge.stage if row.merge else None
    row.is_being_merged = stage in (MergeStage.WAITING, MergeStage.MERGED)
    for delivery in row.list_deliveries():
        delivery.agent_summary = reveal_hidden_characters(delivery.agent_summary)


async def _add_changes(row: PullRow, pull: IssueId, changes: DiffFetcher, viewer: Viewer) -> None:
    """Add the whole diff of ``pull`` to its row, and attach each commit to an agent's delivery or list it
    among the others.
    """
    try:
        branch = await changes.fetch_branch(pull)
    except Outage:
        return
    _add_branch(row, branch)
    _renew_verdicts(row, pull, branch.head, viewer)
    deliveries = {delivery.commit: delivery for delivery in row.list_deliveries()}
    # These get no diff. Their messages prove nothing, but the page then opens the whole diff.
    cancelling = find_cancelling_commits(
        [BranchCommit(commit.sha, commit.commit.message) for commit in branch.commits]
    )
    commit_rows = []
    for commit in branch.commits:
        commit_row: CommitRow | None = deliveries.get(commit.sha)
        if commit_row is None:
            commit_row = CommitRow(commit=commit.sha)
            row.other_commits.append(commit_row)
        _add_commit(commit_row, commit)
        if commit.sha not in cancelling:
            commit_rows.append((commit_row, commit))
    if any(commit.sha in deliveries for commit in branch.commits):
        first_commits = commit_rows[:MAX_COMMIT_DIFFS_PER_PULL]
        await asyncio.gather(
            *(_add_commit_diff(*pair, pull.repo, changes) for pair in first_commits)
        )


async def _add_checks(row: PullRow, pull: IssueId, changes: DiffFetcher, viewer: Viewer) -> None:
    """Replace the stored results in ``row`` with the checks as a merge would judge them now."""
    with suppress(Outage):
        summary = await changes.fetch_checks(pull, row.head or "", viewer.audience)
        if summary and summary.judged_head == row.head:
            row.checks = summary


def _add_branch(row: PullRow, branch: BranchChanges) -> None:
    """Update ``row`` with the current head and diff from GitHub. The results of checks on an earlier head do
    not count.
    """
    if row.head != branch.head:
        row.checks = CheckSummary()
    row.head = branch.head
    row.diff = branch.diff
    row.more_commits = branch.more_commits
    row.has_unread_push = False
    listed = {commit.sha for commit in branch.commits}
    for delivery in row.list_deliveries():
        delivery.replaced = delivery.commit not in listed and not branch.more_commits


def _renew_verdicts(row: PullRow, pull: IssueId, head: str, viewer: Viewer) -> None:
    """Judge the issues of ``row`` for the head that GitHub shows, which ecos may not have read yet."""
    audience = viewer.audience
    row.has_untested_commits = has_untested_commits(pull, head, audience.state)
    for issue in row.issues:
        issue.verdict = describe_verdict(
            _find_item(issue.item, viewer),
            pull,
            audience,
            audience.state.policy.language,
            has_untested_commits=row.has_untested_commits,
        )


def _add_commit(commit_row: CommitRow, commit: ComparedCommit) -> None:
    author = commit.commit.author
    commit_row.subject = reveal_hidden_characters(commit.commit.message.partition("\n")[0][:200])
    commit_row.author = reveal_hidden_characters(author.name[:100]) if author else ""
    commit_row.merges = len(commit.parents) > 1


async def _add_commit_diff(
    commit_row: CommitRow, commit: ComparedCommit, repo: RepoId, changes: DiffFetcher
) -> None:
    with suppress(Outage):
        commit_row.diff = await changes.fetch_diff(repo, commit)


def _is_shown_by_commit(row: PullRow, commits: list[CommitRow]) -> bool:
    """Tell whether each commit has a diff, and these diffs cover every file of the pull request.

    That is not so after a merge that undoes the work of the base branch.
    """
    diffs = [commit.diff for commit in commits if commit.diff]
    if row.more_commits or not row.diff or len(diffs) < len(commits):
        return False
    paths = {file["path"] for diff in diffs for file in diff["files"]}
    return all(file["path"] in paths for file in row.diff["files"])


def _limit_lines(rows: list[PullRow]) -> None:
    """Cut the files for which the page has no room. Whole diffs that only repeat their commits come last."""
    diff_holders: list[CommitRow | PullRow] = []
    repeating = []
    for row in rows:
        commits = [*row.list_deliveries(), *row.other_commits]
        diff_holders += commits
        row.shown_by_commit = _is_shown_by_commit(row, commits)
        if row.shown_by_commit:
            repeating.append(row)
        else:
            diff_holders.append(row)
    lines_left = MAX_LINES_PER_PAGE
    for diff_holder in (*diff_holders, *repeating):
        if diff_holder.diff is None:
            continue
        files = []
        for file in diff_holder.diff["files"]:
            fits = len(file["lines"]) <= lines_left
            files.append(file if fits else file | {"lines": [], "omitted": "cut"})
            lines_left -= len(files[-1]["lines"])
        diff_holder.diff = diff_holder.diff | {"files": files}


PAGES = (
    Page(
        "/review/{owner}/{repo}/{number:int}",
        message("Review"),
        "review/page.html",
        _show_review,
        live=False,  # What somebody has read must not change under their eyes.
    ),
)
