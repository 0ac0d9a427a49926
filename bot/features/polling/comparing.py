"""Looks for what no list of changes shows: GitHub's own relations, and items and comments that are gone.

It compares as an import does, so what it finds counts as done by GitHub's "ghost" account. All raise Outage.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial

from bot.features.polling.lists import NOT_MODIFIED
from bot.github import listing, reader
from bot.github.objects import ItemRead
from bot.github.port import Answer, Call, Outcome
from bot.orchestrator.sync.import_differences import (
    confirm_deleted,
    find_gone,
    kept_comments,
    look_for,
)
from bot.orchestrator.sync.import_piece import Import
from bot.orchestrator.sync.import_relations import Relations
from bot.record.comment import CommentKind, comment_of
from bot.vocabulary import FOREVER, CommentId, Instant, IssueId

Pages = dict[Call, tuple[str, Call | None]]
"""The call for a page → its ETag, and the call for the next page."""


async def relations(work: Import, pages: Pages) -> None:
    """Compare those of the open issues, on the pages that changed since they were put into ``pages``."""
    first = listing.items_call(work.access, work.home.snapshot.name, "open")
    call: Call | None = first
    while call is not None:
        etag, onward = pages.get(call, ("", None))
        outcome = await work.ask(replace(call, etag=etag))
        if not isinstance(outcome, Answer) or outcome.status != NOT_MODIFIED:
            await Relations(work).compare(listing.read_items(outcome), FOREVER)
            assert isinstance(outcome, Answer), "it was read"
            onward = reader.next_page(first, outcome)
            pages[call] = outcome.headers.get("etag", ""), onward
        call = onward


async def deletions(work: Import) -> None:
    """Compare all items, their relations, and the comments of which a text is stored."""
    at = work.access, work.home.snapshot.name
    items = await listing.whole(work.ask, listing.items_call(*at), listing.read_items)
    await find_gone(work, FOREVER, {item.number: item for item in items})
    await Relations(work).compare(items, Instant(0))
    kept = {item.number: kept_comments(work, IssueId(work.repo, item.number)) for item in items}
    kinds = {comment_of(comment)[0] for comments in kept.values() for comment in comments}
    listed: set[CommentId] = set()
    if CommentKind.COMMENT in kinds:
        ids = partial(_ids, listing.read_comments)
        listed.update(await listing.whole(work.ask, listing.comments_call(*at), ids))
    if CommentKind.REVIEW_COMMENT in kinds:
        ids = partial(_ids, listing.read_review_comments)
        listed.update(await listing.whole(work.ask, listing.review_comments_call(*at), ids))
    for number, comments in kept.items():
        await confirm_deleted(work, IssueId(work.repo, number), comments - listed)


async def gone(work: Import, number: int) -> None:
    if (item := IssueId(work.repo, number)) in work.state.items:
        await look_for(work, item)


async def transferred(work: Import, arrived: ItemRead) -> None:
    """Find where an issue was before. GitHub does not say that, but its author and its time of creation stay."""
    origin, items = (arrived.created_at, arrived.author.id), work.state.items.values()
    for item in sorted(
        known.id for known in items if (known.created_at, known.author.id) == origin
    ):
        home = work.state.repositories.get(item.repo)
        if home is not None and home.installation is not None and item.repo != work.repo:
            await look_for(replace(work, repo=item.repo), item)


def _ids(
    read: Callable[[Outcome], Iterable[listing.CommentRead]], page: Outcome
) -> list[CommentId]:
    return [comment.id for comment in read(page)]
