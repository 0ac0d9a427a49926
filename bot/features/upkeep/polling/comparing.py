"""Looks for changes that no list of changes shows: native relations, and items and comments that are gone.

It compares GitHub with the state as an import does, so what it finds counts as done by GitHub's "ghost"
account. Its functions raise Outage.
"""

from collections.abc import Callable, Iterable
from copy import replace
from functools import partial

from bot.basics.vocabulary import FOREVER, CommentId, Instant, IssueId, ItemKind, Relation
from bot.features.upkeep.polling.lists import NOT_MODIFIED
from bot.github import changes, listing, reader
from bot.github.objects import FetchedItem
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.orchestrator.sync.import_differences import (
    confirm_deleted_comments,
    fetch_item_or_log_removal,
    list_comments_to_check,
    log_removed_items_and_comments,
)
from bot.orchestrator.sync.import_relations import RelationImporter
from bot.orchestrator.sync.repository_import import RepositoryImport
from bot.record.comment import CommentKind, split_comment_id
from bot.record.link import Link

PAGE_SIZE = 100
PageCache = dict[Call, tuple[str, Call | None]]
"""Maps the call for a page to that page's ETag and the call for the next page."""
_OTHER_END_FIELDS = {
    (Relation.PART_OF, False): "parent_issue",
    (Relation.PART_OF, True): "sub_issue",
    (Relation.DEPENDS_ON, False): "blocked_by",
}
"""The field of an issue event that names the other end, by relation and by whether the link leads to the issue."""


async def compare_relations(repo_import: RepositoryImport, pages: PageCache) -> None:
    """Compare the native relations of the open issues with the state.

    Only those pages of issues are compared that have changed since they were put into ``pages``.
    """
    first_call = listing.build_items_call(repo_import.installation, repo_import.repository.snapshot.name, "open")
    call: Call | None = first_call
    while call is not None:
        etag, next_call = pages.get(call, ("", None))
        outcome = await repo_import.send_request(replace(call, etag=etag))
        if not isinstance(outcome, GitHubAnswer) or outcome.status != NOT_MODIFIED:
            items = listing.read_items(outcome)
            await RelationImporter(repo_import, _is_made_by_bot).sync_changed_issues(items, FOREVER)
            assert isinstance(outcome, GitHubAnswer), "it was read"
            next_call = reader.build_next_page_call(first_call, outcome)
            may_grow = next_call is None and len(items) == PAGE_SIZE  # an ETag does not cover `Link`
            pages[call] = "" if may_grow else outcome.headers.get("etag", ""), next_call
        call = next_call


async def detect_deletions(repo_import: RepositoryImport) -> None:
    """Compare all items, their relations, and the comments with a stored text with GitHub, and log what is gone."""
    call_args = repo_import.installation, repo_import.repository.snapshot.name
    items = await listing.fetch_all_pages(
        repo_import.send_request, listing.build_items_call(*call_args), listing.read_items
    )
    await log_removed_items_and_comments(repo_import, FOREVER, {item.number: item for item in items})
    await RelationImporter(repo_import, _is_made_by_bot).sync_changed_issues(items, Instant(0))
    if not repo_import.repository.snapshot.has_pull_requests:  # GitHub then hides their comments.
        items = [item for item in items if item.kind is ItemKind.ISSUE]
    stored_comments = {
        item.number: list_comments_to_check(repo_import, IssueId(repo_import.repo, item.number)) for item in items
    }
    kinds = {split_comment_id(comment)[0] for comments in stored_comments.values() for comment in comments}
    existing_ids: set[CommentId] = set()
    if CommentKind.COMMENT in kinds:
        parse_ids = partial(_parse_comment_ids, listing.read_comments)
        existing_ids.update(
            await listing.fetch_all_pages(
                repo_import.send_request, listing.build_repository_comments_call(*call_args), parse_ids
            )
        )
    if CommentKind.REVIEW_COMMENT in kinds:
        parse_ids = partial(_parse_comment_ids, listing.read_review_comments)
        existing_ids.update(
            await listing.fetch_all_pages(
                repo_import.send_request, listing.build_review_comments_call(*call_args), parse_ids
            )
        )
    for number, comments in stored_comments.items():
        await confirm_deleted_comments(repo_import, IssueId(repo_import.repo, number), comments - existing_ids)


async def check_missing_item(repo_import: RepositoryImport, number: int) -> None:
    """Ask GitHub what became of the item with this number, which a list no longer shows, if the state has it."""
    if (item := IssueId(repo_import.repo, number)) in repo_import.state.items:
        await fetch_item_or_log_removal(repo_import, item)


async def detect_transfer(repo_import: RepositoryImport, arrived: FetchedItem) -> bool:
    """Return whether the issue ``arrived`` was transferred here from another served repository.

    GitHub does not say where it came from, but a transfer keeps the author and the time of creation. So the
    known items with the same author and time are looked up on GitHub.
    """
    origin = (arrived.created_at, arrived.author.id)
    items = repo_import.state.items.values()
    has_left = False
    for item in sorted(snapshot.id for snapshot in items if (snapshot.created_at, snapshot.author.id) == origin):
        repository = repo_import.state.repositories.get(item.repo)
        if repository is not None and repository.installation is not None and item.repo != repo_import.repo:
            has_left |= await fetch_item_or_log_removal(replace(repo_import, repo=item.repo), item) is None
    return has_left


async def _is_made_by_bot(repo_import: RepositoryImport, link: Link, other: IssueId) -> bool:
    """Return whether a bot made the native relation for ``link``, in which case it does not count as a link.

    Only the events of the issue say who made a relation.
    """
    is_inward = other == link.source
    field = _OTHER_END_FIELDS[link.relation, is_inward]
    call = changes.build_issue_events_call(
        repo_import.installation, repo_import.build_issue_ref((link.target if is_inward else link.source).number)
    )
    parse_events = partial(changes.parse_entries, shape=changes.IssueEvent, subject="issue events")
    try:
        events = [event.read for event in await listing.fetch_all_pages(repo_import.send_request, call, parse_events)]
    except reader.NotOffered:
        return False
    makers = [
        event.actor
        for event in events
        if event.event == f"{field}_added" and (end := getattr(event, field))
        if (end.repository.id, end.number) == (other.repo, other.number)
    ]
    return bool(makers and makers[-1] and makers[-1].type == "Bot")


def _parse_comment_ids(
    parse_comments: Callable[[Outcome], Iterable[listing.FetchedComment]], page: Outcome
) -> list[CommentId]:
    return [comment.id for comment in parse_comments(page)]
