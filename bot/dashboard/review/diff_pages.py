"""The pages beside a review: one diff or one file of it, and all that is new since the viewer's last visit."""

from contextlib import suppress
from dataclasses import dataclass

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId
from bot.dashboard.page import Forbidden, NotFound, Page, Request, Viewer
from bot.dashboard.review.branches import DIFF_TIMEOUT_SECONDS, fill_commit_row
from bot.dashboard.review.changes import MAX_FETCHED_PULLS, BranchChanges, DiffFetcher, FileChanges
from bot.dashboard.review.diff_builder import DiffBuilder
from bot.dashboard.review.diff_data import Diff
from bot.dashboard.review.feedback.rows import PageFeedback
from bot.dashboard.review.feedback.showing import describe_feedback
from bot.dashboard.review.new_changes import fetch_new_changes
from bot.dashboard.review.page import load_review, may_fetch_code
from bot.dashboard.review.rows import CommitRow, find_named_item
from bot.dashboard.submitting import find_item_by_path
from bot.dashboard.translation import message
from bot.features.oversight.review.data import NamedItem, PullReview, Review
from bot.system.tasks import wait_for

_FOREIGN_COMMIT_TEXT = message("This commit is not in the pull request, or no longer. Load the review again.")


@dataclass(kw_only=True)
class _PullDiff:
    item: NamedItem
    diff: Diff | None = None
    """None if GitHub did not give it."""
    since: str = ""
    """In a diff of new changes, the head at the last visit. Empty if the whole pull request is new."""
    new_commits: tuple[CommitRow, ...] = ()


@dataclass(kw_only=True)
class _DiffPage:
    item: NamedItem
    """The item under review."""
    pull_requests: list[_PullDiff]
    remarking: PageFeedback
    is_one_file: bool = False
    gone: tuple[NamedItem, ...] = ()
    """The pull requests that the viewer saw in the review, and that have left it."""


async def _show_diff(viewer: Viewer, request: Request) -> _DiffPage:
    query = request.query
    plan = viewer.find_item(**request.path)
    review = await load_review(plan, viewer, request.parts)
    rows = _index_pulls(review, viewer)
    pull = find_item_by_path(viewer, query["pull"]) if "pull" in query else next(iter(rows), plan)
    row = rows.get(pull)
    if row is None:
        raise NotFound
    if not await may_fetch_code(pull.repo, viewer):
        raise Forbidden(message("ecos cannot show you the code of this repository."))
    builder = DiffBuilder(viewer, request, plan)
    branch = await _fetch_branch_at(builder.fetcher, pull, query.get("head"))
    if "commit" in query:
        commit = branch.find_commit(query["commit"])
        if commit is None:
            raise NotFound(_FOREIGN_COMMIT_TEXT)
        link = builder.build_link(pull, branch.head, "commit", commit.sha)
        changes = await builder.fetcher.fetch_diff(pull.repo, commit)
    elif "since" in query:
        since = query["since"]
        # After a force-push, the head at the last visit is no commit of the pull request.
        seen_head = builder.progress.load_seen_heads().get(pull)
        if since not in ("", seen_head) and branch.find_commit(since) is None:
            raise NotFound(_FOREIGN_COMMIT_TEXT)
        link = builder.build_link(pull, branch.head, "new", since=since)
        changes = await fetch_new_changes(builder.fetcher, branch, since)
    else:
        link = builder.build_link(pull, branch.head, "whole")
        changes = branch.changes
    is_one_file = "file" in query
    if is_one_file:
        changes = FileChanges(tuple(file for file in changes.files if file.filename == query["file"]))
        if not changes.files:
            raise NotFound
    diff = await builder.add_lines(link, branch, changes, is_one_file=is_one_file)
    remarking = await describe_feedback(viewer, request, plan, [pull])
    shown = _PullDiff(item=row.item, diff=diff)
    return _DiffPage(item=review.item, pull_requests=[shown], remarking=remarking, is_one_file=is_one_file)


async def _fetch_branch_at(fetcher: DiffFetcher, pull: IssueId, head: str | None) -> BranchChanges:
    """Fetch ``pull`` as it was at ``head``. Raises NotFound unless that is one of its commits."""
    branch = await fetcher.fetch_branch(pull)
    if not head or head == branch.head:
        return branch
    if branch.find_commit(head) is None:
        raise NotFound(_FOREIGN_COMMIT_TEXT)
    return await fetcher.compare(pull.repo, branch.base, head)


async def _show_new_changes(viewer: Viewer, request: Request) -> _DiffPage:
    plan = viewer.find_item(**request.path)
    review = await load_review(plan, viewer, request.parts)
    builder = DiffBuilder(viewer, request, plan)
    seen_heads = builder.progress.load_seen_heads()
    rows = _index_pulls(review, viewer)
    # As on the review, GitHub is asked for pushes that ecos has not read only if that takes few calls.
    shown = {
        pull: _PullDiff(item=row.item, since=seen_heads.get(pull, ""))
        for pull, row in rows.items()
        if (len(rows) <= MAX_FETCHED_PULLS or row.head != seen_heads.get(pull, ""))
        and await may_fetch_code(pull.repo, viewer)
    }

    async def add_diffs() -> None:
        for position, (pull, entry) in enumerate([*shown.items()]):
            head = rows[pull].head
            if head and position >= MAX_FETCHED_PULLS:
                entry.diff = builder.build_link(pull, head, "new", since=entry.since)
                continue
            with suppress(Outage):
                branch = await builder.fetcher.fetch_branch(pull)
                if branch.head == entry.since:
                    del shown[pull]
                    continue
                changes = await fetch_new_changes(builder.fetcher, branch, entry.since)
                link = builder.build_link(pull, branch.head, "new", since=entry.since)
                entry.new_commits = _list_commits_after(entry.since, branch)
                entry.diff = await builder.add_lines(link, branch, changes)

    with suppress(TimeoutError):
        await wait_for(add_diffs(), DIFF_TIMEOUT_SECONDS)
    remarking = await describe_feedback(viewer, request, plan, [*shown])
    gone = tuple(
        viewer.describe_item(pull) for pull in seen_heads if pull not in rows and pull in viewer.audience.state.items
    )
    return _DiffPage(item=review.item, pull_requests=[*shown.values()], remarking=remarking, gone=gone)


def _list_commits_after(since: str, branch: BranchChanges) -> tuple[CommitRow, ...]:
    """List the commits that follow ``since``, or all if ``branch`` does not have it."""
    rows: list[CommitRow] = []
    for commit in reversed(branch.commits):
        if commit.sha == since:
            break
        rows.append(CommitRow(commit=commit.sha))
        fill_commit_row(rows[-1], commit)
    return tuple(reversed(rows))


def _index_pulls(review: Review, viewer: Viewer) -> dict[IssueId, PullReview]:
    return {find_named_item(row.item, viewer): row for row in review.pull_requests}


PAGES = (
    Page(
        "/review/{owner}/{repo}/{number:int}/diff", message("Changes"), "review/diff_page.html", _show_diff, live=False
    ),
    Page(
        "/review/{owner}/{repo}/{number:int}/new",
        message("New since you last looked"),
        "review/new_page.html",
        _show_new_changes,
        live=False,
    ),
)
