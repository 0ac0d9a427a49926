"""Adds GitHub's diffs and the viewer's buttons to the review of a plan."""

import asyncio
from contextlib import suppress
from copy import deepcopy

from bot.dashboard.actions import LONGEST_ANSWER
from bot.dashboard.cache import Cache
from bot.dashboard.page import Data, Page, Request, Viewer
from bot.dashboard.review.changes import Branch, Changes, describe_commit
from bot.dashboard.review.diffs import reveal_hidden
from bot.dashboard.translation import message
from bot.errors import Outage
from bot.features.checks.review import describe_review
from bot.github.files.comparison import Commit
from bot.state.feature_tables.merges import MergeStage
from bot.system.tasks import wait_for
from bot.vocabulary import IssueId, Permission, RepoId, Visibility

TIMEOUT = 15.0
"""Seconds after which the page shows the diffs that it has."""
LINES_A_PAGE = 20_000
DIFFS_A_PULL = 50
"""Commits of one pull request that get a diff of their own. Its whole diff has the others too."""


async def _show_review(viewer: Viewer, request: Request) -> Data:
    plan = viewer.find(**request.path)
    parts = request.parts

    def compute(reader: Viewer) -> Data:
        return describe_review(plan, reader.audience, reader.audience.state.policy.language)

    review = deepcopy(await parts.kept(Cache).get(plan, viewer, compute, "review"))
    fetches = []
    for row in review["pull_requests"]:
        owner, name = row["item"]["repository"].split("/")
        pull = viewer.find(owner, name, row["item"]["number"])
        await _prepare_row(row, pull, viewer)
        if row["may_read_code"]:
            fetches.append((row, pull))
    changes = parts.kept(Changes)

    async def add_all_changes() -> None:
        await asyncio.gather(*(_add_changes(row, pull, changes) for row, pull in fetches))

    with suppress(TimeoutError):
        await wait_for(add_all_changes(), TIMEOUT)
    _limit_lines(review["pull_requests"])
    return review | {"is_plan": plan in viewer.audience.work.masters, "longest": LONGEST_ANSWER}


async def _prepare_row(row: Data, pull: IssueId, viewer: Viewer) -> None:
    """Add what the viewer may do, and the fields that stay empty if GitHub does not answer."""
    state = viewer.audience.state
    home = state.repositories[pull.repo]
    is_scan = state.app is not None and state.app.is_scanning  # Its pages ask GitHub nothing.
    is_served = home.installation is not None and not is_scan
    # A dashboard that shows every repository to everybody still shows no private code.
    is_public = home.snapshot.visibility is Visibility.PUBLIC
    row["may_read_code"] = is_served and (is_public or await viewer.may(Permission.READ, pull.repo))
    row["may_ask"] = row["repairable"] and await viewer.may(Permission.TRIAGE, pull.repo)
    row["may_merge"] = is_served and await viewer.may(Permission.WRITE, pull.repo)
    stage = row["merge"] and row["merge"]["stage"]
    row["is_being_merged"] = stage in (MergeStage.WAITING, MergeStage.MERGED)
    row.update(diff=None, other_commits=[], more_commits=0)
    for delivery in _list_deliveries(row):
        delivery.update(diff=None, merges=False, replaced=False)
        delivery["agent_summary"] = reveal_hidden(delivery["agent_summary"])


async def _add_changes(row: Data, pull: IssueId, changes: Changes) -> None:
    """Add the whole diff, and give each commit its place: at its delivery, or among the other commits."""
    try:
        branch = await changes.fetch_branch(pull)
    except Outage:
        return
    _add_branch(row, branch)
    deliveries = {delivery["commit"]: delivery for delivery in _list_deliveries(row)}
    places = []
    for commit in branch.commits:
        place = deliveries.get(commit.sha)
        if place is None:
            place = {"diff": None}
            row["other_commits"].append(place)
        place.update(describe_commit(commit))
        places.append((place, commit))
    if any(commit.sha in deliveries for commit in branch.commits):
        first = places[:DIFFS_A_PULL]
        await asyncio.gather(*(_add_diff(*pair, pull.repo, changes) for pair in first))


def _add_branch(row: Data, branch: Branch) -> None:
    """Add what GitHub says now. The results of checks on an earlier head do not count."""
    if row["head"] != branch.head:
        row["checks"] = {"passed": 0, "failed": []}
    row.update(head=branch.head, diff=branch.diff, more_commits=branch.more_commits)
    delivered = {delivery["commit"] for delivery in _list_deliveries(row)}
    row["has_untested_commits"] = bool(delivered) and branch.head not in delivered
    row["has_unread_push"] = False
    listed = {commit.sha for commit in branch.commits}
    for delivery in _list_deliveries(row):
        delivery["replaced"] = delivery["commit"] not in listed and not branch.more_commits


async def _add_diff(place: Data, commit: Commit, repo: RepoId, changes: Changes) -> None:
    with suppress(Outage):
        place["diff"] = await changes.fetch_diff(repo, commit)


def _list_deliveries(row: Data) -> list[Data]:
    return [delivery for issue in row["issues"] for delivery in issue["deliveries"]]


def _is_shown_by_commit(row: Data, commits: list[Data]) -> bool:
    """Tell whether each commit has a diff, and these have every file. A merge that undoes the base's work has not."""
    diffs = [commit["diff"] for commit in commits]
    if row["more_commits"] or not all((row["diff"], *diffs)):
        return False
    paths = {file["path"] for diff in diffs for file in diff["files"]}
    return all(file["path"] in paths for file in row["diff"]["files"])


def _limit_lines(rows: list[Data]) -> None:
    """Cut the files for which the page has no room. Whole diffs that only repeat their commits come last."""
    places = []
    repeating = []
    for row in rows:
        commits = [*_list_deliveries(row), *row["other_commits"]]
        places += commits
        row["shown_by_commit"] = _is_shown_by_commit(row, commits)
        if row["shown_by_commit"]:
            repeating.append(row)
        else:
            places.append(row)
    room = LINES_A_PAGE
    for place in (*places, *repeating):
        if place["diff"] is None:
            continue
        files = []
        for file in place["diff"]["files"]:
            fits = len(file["lines"]) <= room
            files.append(file if fits else file | {"lines": [], "omitted": "cut"})
            room -= len(files[-1]["lines"])
        place["diff"] = place["diff"] | {"files": files}


PAGES = (
    Page(
        "/review/{owner}/{repo}/{number:int}",
        message("Review"),
        "review/page.html",
        _show_review,
        live=False,  # What somebody has read must not change under their eyes.
    ),
)
