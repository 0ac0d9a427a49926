"""Looks for what no list of changes shows: GitHub's own relations, and items and comments that are gone.

It compares as an import does, so what it finds counts as done by GitHub's "ghost" account. All raise Outage.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial

from bot.features.polling.lists import NOT_MODIFIED
from bot.github import changes, listing, reader
from bot.github.objects import ItemRead
from bot.github.port import Answer, Call, Outcome
from bot.orchestrator.sync.import_differences import (
    confirm_deleted_comments,
    fetch_item_or_log_removal,
    list_comments_to_check,
    log_removed_items_and_comments,
)
from bot.orchestrator.sync.import_piece import RepositoryImport
from bot.orchestrator.sync.import_relations import RelationImporter
from bot.record.comment import CommentKind, split_comment_id
from bot.record.link import Link
from bot.vocabulary import FOREVER, CommentId, Instant, IssueId, Relation

FULL_PAGE = 100
Pages = dict[Call, tuple[str, Call | None]]
"""The call for a page → its ETag, and the call for the next page."""
_OTHER_END = {
    (Relation.PART_OF, False): "parent_issue",
    (Relation.PART_OF, True): "sub_issue",
    (Relation.DEPENDS_ON, False): "blocked_by",
}
"""A relation, and whether it leads to the issue → the field of the issue's event that names the other end."""


async def relations(work: RepositoryImport, pages: Pages) -> None:
    """Compare those of the open issues, on the pages that changed since they were put into ``pages``."""
    first = listing.items_call(work.installation, work.repository.snapshot.name, "open")
    call: Call | None = first
    while call is not None:
        etag, onward = pages.get(call, ("", None))
        outcome = await work.send_request(replace(call, etag=etag))
        if not isinstance(outcome, Answer) or outcome.status != NOT_MODIFIED:
            items = listing.read_items(outcome)
            await RelationImporter(work, _made_by_a_bot).sync_changed_issues(items, FOREVER)
            assert isinstance(outcome, Answer), "it was read"
            onward = reader.next_page(first, outcome)
            may_grow = onward is None and len(items) == FULL_PAGE  # an ETag does not cover `Link`
            pages[call] = "" if may_grow else outcome.headers.get("etag", ""), onward
        call = onward


async def deletions(work: RepositoryImport) -> None:
    """Compare all items, their relations, and the comments of which a text is stored."""
    at = work.installation, work.repository.snapshot.name
    items = await listing.whole(work.send_request, listing.items_call(*at), listing.read_items)
    await log_removed_items_and_comments(work, FOREVER, {item.number: item for item in items})
    await RelationImporter(work, _made_by_a_bot).sync_changed_issues(items, Instant(0))
    kept = {
        item.number: list_comments_to_check(work, IssueId(work.repo, item.number)) for item in items
    }
    kinds = {split_comment_id(comment)[0] for comments in kept.values() for comment in comments}
    listed: set[CommentId] = set()
    if CommentKind.COMMENT in kinds:
        ids = partial(_ids, listing.read_comments)
        listed.update(await listing.whole(work.send_request, listing.comments_call(*at), ids))
    if CommentKind.REVIEW_COMMENT in kinds:
        ids = partial(_ids, listing.read_review_comments)
        listed.update(
            await listing.whole(work.send_request, listing.review_comments_call(*at), ids)
        )
    for number, comments in kept.items():
        await confirm_deleted_comments(work, IssueId(work.repo, number), comments - listed)


async def gone(work: RepositoryImport, number: int) -> None:
    if (item := IssueId(work.repo, number)) in work.state.items:
        await fetch_item_or_log_removal(work, item)


async def transferred(work: RepositoryImport, arrived: ItemRead) -> bool:
    """Whether an issue has left another place. GitHub does not say which, but its author and time of creation stay."""
    origin = (arrived.created_at, arrived.author.id)
    items = work.state.items.values()
    left = False
    for item in sorted(
        known.id for known in items if (known.created_at, known.author.id) == origin
    ):
        home = work.state.repositories.get(item.repo)
        if home is not None and home.installation is not None and item.repo != work.repo:
            left |= await fetch_item_or_log_removal(replace(work, repo=item.repo), item) is None
    return left


async def _made_by_a_bot(work: RepositoryImport, link: Link, other: IssueId) -> bool:
    """A bot's relation is no link. Only the events of the issue say who made it."""
    inward = other == link.source
    field = _OTHER_END[link.relation, inward]
    call = changes.events_call(
        work.installation, work.build_issue_ref((link.target if inward else link.source).number)
    )
    read = partial(changes.entries, shape=changes.IssueEvent, what="issue events")
    try:
        events = [event.read for event in await listing.whole(work.send_request, call, read)]
    except reader.NotOffered:
        return False
    makers = [
        event.actor
        for event in events
        if event.event == f"{field}_added" and (end := getattr(event, field))
        if (end.repository.id, end.number) == (other.repo, other.number)
    ]
    return bool(makers and makers[-1] and makers[-1].type == "Bot")


def _ids(
    read: Callable[[Outcome], Iterable[listing.CommentRead]], page: Outcome
) -> list[CommentId]:
    return [comment.id for comment in read(page)]
