"""Finds what a list of changes does not show: items and comments that are gone.

GitHub does not say who removed something, so that counts as done by its "ghost" account.
"""

from collections.abc import Collection, Mapping

from bot.errors import Outage
from bot.github import listing
from bot.github.comment import comment_call
from bot.github.objects import GHOST, ItemRead
from bot.github.port import Answer, Outcome
from bot.github.reader import (
    NotOffered,
    item_call,
    read_item,
    read_repository,
    repository_call,
    spoken,
)
from bot.orchestrator.sync.import_piece import Import, Piece, source_at
from bot.record.comment import CommentKind, split_comment_id
from bot.record.inbound import (
    CommentDeleted,
    ItemChange,
    ItemDeleted,
    ItemTransferred,
    ItemWritten,
)
from bot.record.link import Origin
from bot.record.text import Place
from bot.state.feature_tables.holds import find_open_question
from bot.state.kept import find_maintained_comment
from bot.state.model import Repository
from bot.vocabulary import CommentId, Instant, IssueId, IssueRef, ItemState, RepoName

GONE = (404, 410)


async def find_gone(work: Import, since: Instant, listed: Mapping[int, ItemRead]) -> None:
    """Compare the state with what is ``listed``, by number. Raises Outage when GitHub cannot answer now."""
    missing = [
        one.id
        for one in work.state.items.values()
        if one.id.repo == work.repo and one.id.number not in listed
        if one.state is ItemState.OPEN or not work.scans
    ]
    for item in sorted(missing):
        await look_for(work, item)
    for found in listed.values():
        if found.updated_at >= since:
            await deleted_comments(work, found)


async def look_for(work: Import, item: IssueId) -> ItemRead | None:
    """Fetch a known item. If it is not in its place, log that it was deleted or transferred, and return ``None``."""
    asked = work.ref(item.number)
    outcome = await work.ask(item_call(work.access, asked))
    if _turned_off(outcome):
        return None
    found = None if _gone(outcome) else read_item(outcome)
    if found is None:
        if _gone(await work.ask(repository_call(work.access, asked.repo))):
            raise Outage(f"GitHub does not show {asked.repo}")
        await work.say(Piece(f"gone/{item.number}", ItemDeleted(work.source(GHOST), item)))
    elif is_at(found, asked):
        return found
    else:
        await _transferred(work, item, found)
    return None


async def repository_named(work: Import, name: RepoName) -> Repository | None:
    """The repository ``name``, from the state or else from GitHub."""
    if (known := work.state.find_repository_by_name(name)) is not None:
        return known
    outcome = await work.ask(repository_call(work.access, name))
    snapshot = None if _gone(outcome) else read_repository(outcome)
    return Repository(snapshot, None) if snapshot is not None else None


def is_at(found: ItemRead, ref: IssueRef) -> bool:
    return (found.repository.folded(), found.number) == (ref.repo.folded(), ref.number)


async def _transferred(work: Import, item: IssueId, found: ItemRead) -> None:
    """Log a transfer as GitHub reports it, with two inbounds: the item left, and it opened elsewhere."""
    there = await repository_named(work, found.repository)
    name = f"gone/{item.number}"
    if there is None:
        await work.say(Piece(name, ItemTransferred(work.source(GHOST), item, None, None)))
        return
    texts = work.texts(Place(there.snapshot.id, found.number))
    left = ItemTransferred(work.source(GHOST), item, texts.item(found), there.snapshot)
    await work.say(Piece(name, left, texts.all))
    if there.installation is not None:
        texts = work.texts(Place(there.snapshot.id, found.number))
        opened = ItemWritten(
            source_at(there, GHOST),
            texts.item(found),
            ItemChange.OTHER,
            imported=True,
            moved_from=work.home.snapshot,
            since=found.closed_at,
        )
        await work.say(Piece(f"moved/{item.number}", opened, texts.all))


async def deleted_comments(
    work: Import, found: ItemRead, thread: list[listing.CommentRead] | None = None
) -> None:
    """Find the deleted comments that state links or whose texts are stored; for a scan, only the former.

    Those that are in the ``thread`` need no request of their own.
    """
    item = IssueId(work.repo, found.number)
    kept = kept_comments(work, item)
    if thread is None and len(kept) > 2:
        try:
            thread = await listing.thread(work.ask, work.access, found)
        except NotOffered:
            thread = None
    await confirm_deleted(work, item, kept - {one.id for one in thread or ()})


def kept_comments(work: Import, item: IssueId) -> set[CommentId]:
    """The comments whose deletion matters. A review cannot be deleted."""
    state = work.state
    origins = state.origins_of.get(item, ())
    kept = {one.comment for one in origins if state.statements[one].text is not None}
    if not work.scans:
        kept |= {
            *work.context.history.comments_at(item),
            find_maintained_comment(item, state) or CommentId(0),
        }
        kept |= {question.comment} if (question := find_open_question(item, state)) else set()
    return {one for one in kept if one and split_comment_id(one)[0] is not CommentKind.REVIEW}


async def confirm_deleted(work: Import, item: IssueId, comments: Collection[CommentId]) -> None:
    """Ask for each of ``comments``, and log those that are gone."""
    for origin in (Origin(item, one) for one in sorted(comments)):
        call = comment_call(work.access, work.home.snapshot.name, origin)
        known = work.state.items.get(item)
        if known is not None and _gone(await work.ask(call)):
            deleted = CommentDeleted(work.source(GHOST), known, origin.comment)
            await work.say(Piece(f"gone/{item.number}/{origin.comment}", deleted))


def _gone(outcome: Outcome) -> bool:
    """Raises Outage when GitHub cannot answer now."""
    return spoken(outcome, "what may be gone").status in GONE and not _turned_off(outcome)


def _turned_off(outcome: Outcome) -> bool:
    """Whether the repository has its issues off. They come back when it has them on again."""
    match outcome:
        case Answer(status=410, body={"message": str(message)}):
            return "disabled" in message
        case _:
            return False
