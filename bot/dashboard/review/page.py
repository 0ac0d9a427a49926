"""Adds GitHub's diffs and checks, and the viewer's buttons to the review of a plan."""

import asyncio
from contextlib import suppress
from copy import deepcopy

from bot.dashboard.actions import describe_open_question
from bot.dashboard.cache import PageCache
from bot.dashboard.page import Page, PageData, Request, Viewer
from bot.dashboard.review.changes import BranchChanges, DiffFetcher, describe_commit
from bot.dashboard.review.diffs import reveal_hidden_characters
from bot.dashboard.translation import message
from bot.errors import Outage
from bot.features.checks.review import describe_review
from bot.features.claims.tools.answering import MAX_ANSWER_LENGTH
from bot.features.merging.arguments import CheckSummary
from bot.github.files.comparison import ComparedCommit
from bot.record.plain import to_plain
from bot.state.feature_tables.merges import MergeStage
from bot.state.feature_tables.pull_tests import find_commit_result
from bot.state.model import State
from bot.system.tasks import wait_for
from bot.text.issue_commits import BranchCommit, find_cancelling_commits
from bot.vocabulary import IssueId, Permission, RepoId, Visibility

DIFF_TIMEOUT_SECONDS = 15.0
"""After this time the page shows the diffs that it has, without waiting for the others."""
MAX_LINES_PER_PAGE = 20_000
MAX_COMMIT_DIFFS_PER_PULL = 50
"""The most commits of one pull request that get a diff of their own. Its whole diff covers the others too."""


async def _show_review(viewer: Viewer, request: Request) -> PageData:
    plan = viewer.find_item(**request.path)
    parts = request.parts

    def compute(reader: Viewer) -> PageData:
        return describe_review(
            plan, reader.audience, reader.audience.state.policy.language, reader.live
        )

    review = deepcopy(
        await parts.get_shared(PageCache).get_or_compute(plan, viewer, compute, "review")
    )
    for row in review["decisions"]:
        row["agent_decision"] = reveal_hidden_characters(row["agent_decision"])
    for row in review["unchanged"]:
        row["agent_reason"] = reveal_hidden_characters(row["agent_reason"])
        row["question"] = await describe_open_question(viewer, _find_row_item(row, viewer))
    fetches = []
    for row in review["pull_requests"]:
        pull = _find_row_item(row, viewer)
        await _prepare_row(row, pull, viewer)
        if row["may_read_code"]:
            fetches.append((row, pull))
    changes = parts.get_shared(DiffFetcher)

    async def add_all_changes() -> None:
        await asyncio.gather(
            *(_add_changes(row, pull, changes, viewer.audience.state) for row, pull in fetches)
        )
        await asyncio.gather(*(_add_checks(row, pull, changes, viewer) for row, pull in fetches))

    with suppress(TimeoutError):
        await wait_for(add_all_changes(), DIFF_TIMEOUT_SECONDS)
    _limit_lines(review["pull_requests"])
    return review | {"is_plan": plan in viewer.audience.work.masters, "longest": MAX_ANSWER_LENGTH}


def _find_row_item(row: PageData, viewer: Viewer) -> IssueId:
    owner, name = row["item"]["repository"].split("/")
    return viewer.find_item(owner, name, row["item"]["number"])


async def _prepare_row(row: PageData, pull: IssueId, viewer: Viewer) -> None:
    """Add what the viewer may do, and the fields that stay empty if GitHub does not answer."""
    state = viewer.audience.state
    repository = state.repositories[pull.repo]
    is_scan = (
        state.app is not None and state.app.is_accountless_scan
    )  # Its pages ask GitHub nothing.
    is_served = repository.installation is not None and not is_scan
    # A dashboard that shows every repository to everybody still shows no private code.
    is_public = repository.snapshot.visibility is Visibility.PUBLIC
    row["may_read_code"] = is_served and (
        is_public or await viewer.has_permission(Permission.READ, pull.repo)
    )
    row["may_ask"] = row["repairable"] and await viewer.has_permission(Permission.TRIAGE, pull.repo)
    row["may_merge"] = is_served and await viewer.has_permission(Permission.WRITE, pull.repo)
    stage = row["merge"] and row["merge"]["stage"]
    row["is_being_merged"] = stage in (MergeStage.WAITING, MergeStage.MERGED)
    row.update(diff=None, other_commits=[], more_commits=0)
    for delivery in _list_deliveries(row):
        delivery.update(diff=None, merges=False, replaced=False)
        delivery["agent_summary"] = reveal_hidden_characters(delivery["agent_summary"])


async def _add_changes(row: PageData, pull: IssueId, changes: DiffFetcher, state: State) -> None:
    """Add the whole diff of ``pull`` to its row, and attach each commit to an agent's delivery or list it
    among the others.
    """
    try:
        branch = await changes.fetch_branch(pull)
    except Outage:
        return
    is_tested = find_commit_result(pull, branch.head, state) is not None
    _add_branch(row, branch, is_tested=is_tested)
    deliveries = {delivery["commit"]: delivery for delivery in _list_deliveries(row)}
    # These get no diff. Their messages prove nothing, but the page then opens the whole diff.
    cancelling = find_cancelling_commits(
        [BranchCommit(commit.sha, commit.commit.message) for commit in branch.commits]
    )
    commit_rows = []
    for commit in branch.commits:
        commit_row = deliveries.get(commit.sha)
        if commit_row is None:
            commit_row = {"diff": None}
            row["other_commits"].append(commit_row)
        commit_row.update(describe_commit(commit))
        if commit.sha not in cancelling:
            commit_rows.append((commit_row, commit))
    if any(commit.sha in deliveries for commit in branch.commits):
        first_commits = commit_rows[:MAX_COMMIT_DIFFS_PER_PULL]
        await asyncio.gather(
            *(_add_commit_diff(*pair, pull.repo, changes) for pair in first_commits)
        )


async def _add_checks(row: PageData, pull: IssueId, changes: DiffFetcher, viewer: Viewer) -> None:
    """Replace the stored results in ``row`` with the checks as a merge would judge them now."""
    with suppress(Outage):
        summary = await changes.fetch_checks(pull, row["head"], viewer.audience)
        if summary and summary.judged_head == row["head"]:
            row["checks"] = to_plain(summary)


def _add_branch(row: PageData, branch: BranchChanges, *, is_tested: bool) -> None:
    """Update ``row`` with the current head and diff from GitHub. The results of checks on an earlier head do
    not count.
    """
    if row["head"] != branch.head:
        row["checks"] = to_plain(CheckSummary())
    row.update(head=branch.head, diff=branch.diff, more_commits=branch.more_commits)
    delivered = {delivery["commit"] for delivery in _list_deliveries(row)}
    row["has_untested_commits"] = bool(delivered) and branch.head not in delivered and not is_tested
    row["has_unread_push"] = False
    listed = {commit.sha for commit in branch.commits}
    for delivery in _list_deliveries(row):
        delivery["replaced"] = delivery["commit"] not in listed and not branch.more_commits


async def _add_commit_diff(
    commit_row: PageData, commit: ComparedCommit, repo: RepoId, changes: DiffFetcher
) -> None:
    with suppress(Outage):
        commit_row["diff"] = await changes.fetch_diff(repo, commit)


def _list_deliveries(row: PageData) -> list[PageData]:
    return [delivery for issue in row["issues"] for delivery in issue["deliveries"]]


def _is_shown_by_commit(row: PageData, commits: list[PageData]) -> bool:
    """Tell whether each commit has a diff, and these diffs cover every file of the pull request.

    That is not so after a merge that undoes the work of the base branch.
    """
    diffs = [commit["diff"] for commit in commits]
    if row["more_commits"] or not all((row["diff"], *diffs)):
        return False
    paths = {file["path"] for diff in diffs for file in diff["files"]}
    return all(file["path"] in paths for file in row["diff"]["files"])


def _limit_lines(rows: list[PageData]) -> None:
    """Cut the files for which the page has no room. Whole diffs that only repeat their commits come last."""
    diff_holders = []
    repeating = []
    for row in rows:
        commits = [*_list_deliveries(row), *row["other_commits"]]
        diff_holders += commits
        row["shown_by_commit"] = _is_shown_by_commit(row, commits)
        if row["shown_by_commit"]:
            repeating.append(row)
        else:
            diff_holders.append(row)
    lines_left = MAX_LINES_PER_PAGE
    for diff_holder in (*diff_holders, *repeating):
        if diff_holder["diff"] is None:
            continue
        files = []
        for file in diff_holder["diff"]["files"]:
            fits = len(file["lines"]) <= lines_left
            files.append(file if fits else file | {"lines": [], "omitted": "cut"})
            lines_left -= len(files[-1]["lines"])
        diff_holder["diff"] = diff_holder["diff"] | {"files": files}


PAGES = (
    Page(
        "/review/{owner}/{repo}/{number:int}",
        message("Review"),
        "review/page.html",
        _show_review,
        live=False,  # What somebody has read must not change under their eyes.
    ),
)
