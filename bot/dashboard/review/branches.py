"""Adds what GitHub has of each pull request to a review: its head, commits, checks and diffs.

A small review gets its diffs at once. A large one gets links to them, so that its first screen needs few calls.
"""

import asyncio
from collections.abc import Sequence
from contextlib import suppress
from copy import replace
from dataclasses import dataclass

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId
from bot.dashboard.hidden_characters import reveal_hidden_characters
from bot.dashboard.page import Request, Viewer
from bot.dashboard.review.changes import MAX_FETCHED_PULLS, BranchChanges, DiffFetcher, FileChanges
from bot.dashboard.review.diff_builder import DiffBuilder
from bot.dashboard.review.progress import ViewerProgress
from bot.dashboard.review.rows import CommitRow, PullRow, find_named_item
from bot.features.pulls.merging.request.arguments import CheckSummary
from bot.features.pulls.merging.request.selection import MAX_UNPACED_PULLS
from bot.findings.stored import has_untested_commits, list_issue_findings
from bot.findings.wording import word_verdict
from bot.github.files.comparison import ComparedCommit
from bot.system.tasks import wait_for
from bot.text.issue_commits import BranchCommit, find_cancelling_commits

DIFF_TIMEOUT_SECONDS = 15.0
"""After this time the page shows the diffs that it has, without waiting for the others."""
MAX_INLINE_COMMITS = 16
MAX_INLINE_CHANGED_LINES = 2_000
MAX_COMMIT_DIFFS_PER_PULL = 50
"""In the JSON version, the diffs of further commits stay deferred."""


@dataclass(frozen=True, slots=True)
class _FetchedPull:
    row: PullRow
    branch: BranchChanges
    commits: list[tuple[CommitRow, ComparedCommit]]
    """Those that get a diff of their own."""


async def add_branches(
    pulls: Sequence[tuple[PullRow, IssueId]], plan: IssueId, viewer: Viewer, request: Request
) -> None:
    """Complete the rows of ``pulls``, whose code the viewer may read."""
    builder = DiffBuilder(viewer, request, plan)

    async def fetch_all() -> None:
        results = await asyncio.gather(*(_fetch_pull(*pair, builder, viewer) for pair in pulls))
        await asyncio.gather(*(_add_checks(*pair, builder.fetcher, viewer) for pair in pulls))
        fetched = [result for result in results if result]
        if request.twin or _is_small(fetched):
            await _add_lines(fetched, builder)

    if len(pulls) <= (MAX_UNPACED_PULLS if request.twin else MAX_FETCHED_PULLS):
        with suppress(TimeoutError):
            await wait_for(fetch_all(), DIFF_TIMEOUT_SECONDS)
    else:
        for row, pull in pulls:
            _add_links(row, pull, builder)
    _compare_with_last_visit(pulls, builder.progress, is_visit=not request.twin)


def _add_links(row: PullRow, pull: IssueId, builder: DiffBuilder) -> None:
    """Defer all diffs of ``pull``. Only the whole diff loads itself, since it may have commits of others."""
    row.diff = builder.build_link(pull, row.head or "", "whole")
    for pushed in row.list_pushed_commits():
        link = builder.build_link(pull, row.head or "", "commit", pushed.commit)
        pushed.diff = replace(link, loads_itself=False)


async def _fetch_pull(row: PullRow, pull: IssueId, builder: DiffBuilder, viewer: Viewer) -> _FetchedPull | None:
    """Add the files of ``pull`` to its row, and attach each commit to an agent's row or list it among
    the others. All diffs are still deferred.
    """
    try:
        branch = await builder.fetcher.fetch_branch(pull)
    except Outage:
        return None
    _add_branch(row, branch)
    _renew_verdicts(row, pull, branch.head, viewer)
    pushed_commits = {pushed.commit: pushed for pushed in row.list_pushed_commits()}
    is_by_agents = any(commit.sha in pushed_commits for commit in branch.commits)
    # These get no diff. Their messages prove nothing, but the page then opens the whole diff.
    cancelling = find_cancelling_commits([BranchCommit(commit.sha, commit.commit.message) for commit in branch.commits])
    commits = []
    for commit in branch.commits:
        commit_row: CommitRow | None = pushed_commits.get(commit.sha)
        if commit_row is None:
            commit_row = CommitRow(commit=commit.sha)
            row.other_commits.append(commit_row)
        fill_commit_row(commit_row, commit)
        if is_by_agents and commit.sha not in cancelling:
            commit_row.diff = builder.build_link(pull, branch.head, "commit", commit.sha)
            commits.append((commit_row, commit))
    row.diff = await builder.list_files(builder.build_link(pull, branch.head, "whole"), branch)
    _choose_open_diffs(row)
    return _FetchedPull(row, branch, commits)


def _is_small(pulls: list[_FetchedPull]) -> bool:
    files = [file for pull in pulls if pull.row.diff for file in pull.row.diff.files]
    changed_lines = sum(file.additions + file.deletions for file in files if file.has_more_lines and not file.folded)
    commits = sum(len(pull.commits) for pull in pulls)
    return changed_lines <= MAX_INLINE_CHANGED_LINES and commits <= MAX_INLINE_COMMITS


async def _add_lines(pulls: list[_FetchedPull], builder: DiffBuilder) -> None:
    """Fill the open diffs in the order of the page, and then the folded ones."""

    async def fill_whole_diff(pull: _FetchedPull) -> None:
        assert pull.row.diff is not None
        pull.row.diff = await builder.add_lines(pull.row.diff, pull.branch, pull.branch.changes)

    commits_first = [pull for pull in pulls if pull.row.is_read_by_issue]
    for pull in pulls:
        await (_fill_commit_diffs(pull, builder) if pull.row.is_read_by_issue else fill_whole_diff(pull))
    for pull in pulls:
        await (fill_whole_diff(pull) if pull in commits_first else _fill_commit_diffs(pull, builder))


async def _fill_commit_diffs(pull: _FetchedPull, builder: DiffBuilder) -> None:
    async def fetch(commit: ComparedCommit) -> FileChanges | None:
        try:
            return await builder.fetcher.fetch_diff(pull.branch.repo, commit)
        except Outage:
            return None

    commits = pull.commits[:MAX_COMMIT_DIFFS_PER_PULL]
    results = await asyncio.gather(*(fetch(commit) for _, commit in commits))
    for (row, _), changes in zip(commits, results, strict=True):
        assert row.diff is not None
        row.diff = await builder.add_lines(row.diff, pull.branch, changes) if changes else None
    _choose_open_diffs(pull.row)


def _choose_open_diffs(row: PullRow) -> None:
    """Let ``row`` be read issue by issue if it has several, each with one commit, and nothing else."""
    row.shown_by_commit = _is_shown_by_commit(row)
    has_one_commit_each = all(len(issue.deliveries) == 1 and not issue.deliveries[0].repair for issue in row.issues)
    row.is_read_by_issue = row.shown_by_commit and len(row.issues) > 1 and has_one_commit_each and not row.other_commits


def _is_shown_by_commit(row: PullRow) -> bool:
    """Tell whether each commit has a diff, and these diffs cover every file of the pull request.

    That is not so after a merge that undoes the work of the base branch.
    """
    commits = [*row.list_pushed_commits(), *row.other_commits]
    diffs = [commit.diff for commit in commits if commit.diff]
    if row.more_commits or not row.diff or len(diffs) < len(commits):
        return False
    if any(diff.deferred for diff in diffs):
        return not any(commit.merges for commit in commits)
    paths = {file.filename for diff in diffs for file in diff.files}
    return all(file.filename in paths for file in row.diff.files)


def _compare_with_last_visit(
    pulls: Sequence[tuple[PullRow, IssueId]], progress: ViewerProgress, *, is_visit: bool
) -> None:
    if is_visit:
        with suppress(Outage):  # A full disk must not keep anybody from reading.
            progress.record_review({pull: row.head for row, pull in pulls if row.head and row.diff})
    if seen_heads := progress.load_seen_heads():
        for row, pull in pulls:
            row.has_new_commits = row.head != seen_heads.get(pull)


async def _add_checks(row: PullRow, pull: IssueId, changes: DiffFetcher, viewer: Viewer) -> None:
    """Replace the stored results in ``row`` with the checks as a merge would judge them now."""
    with suppress(Outage):
        summary = await changes.fetch_checks(pull, row.head or "", viewer.audience)
        if summary and summary.judged_head == row.head:
            row.checks = summary


def _add_branch(row: PullRow, branch: BranchChanges) -> None:
    """Update ``row`` with the current head from GitHub. The results of checks on an earlier head do
    not count.
    """
    if row.head != branch.head:
        row.checks = CheckSummary()
    row.head = branch.head
    row.branch = reveal_hidden_characters(branch.head_name)
    row.base_branch = reveal_hidden_characters(branch.base_name)
    row.more_commits = branch.more_commits
    row.has_unread_push = False
    listed = {commit.sha for commit in branch.commits}
    for pushed in row.list_pushed_commits():
        pushed.replaced = pushed.commit not in listed and not branch.more_commits


def _renew_verdicts(row: PullRow, pull: IssueId, head: str, viewer: Viewer) -> None:
    """Judge the issues of ``row`` for the head that GitHub shows, which ecos may not have read yet."""
    audience = viewer.audience
    row.has_untested_commits = has_untested_commits(pull, head, audience.state)
    for issue in row.issues:
        findings = list_issue_findings(find_named_item(issue.item, viewer), pull, audience.state, audience.words, head)
        issue.verdict = word_verdict(findings, audience.state.policy.language)
    if row.verdict:
        findings = list_issue_findings(pull, pull, audience.state, audience.words, head)
        row.verdict = word_verdict(findings, audience.state.policy.language)


def fill_commit_row(commit_row: CommitRow, commit: ComparedCommit) -> None:
    author = commit.commit.author
    commit_row.subject = reveal_hidden_characters(commit.commit.message.partition("\n")[0][:200])
    commit_row.author = reveal_hidden_characters(author.name[:100]) if author else ""
    commit_row.merges = len(commit.parents) > 1
