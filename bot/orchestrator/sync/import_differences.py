"""Finds the items and comments that are gone from GitHub, which a list of changes does not show.

GitHub does not say who removed something, so the removal counts as done by its "ghost" account.
"""

from collections.abc import Collection, Mapping

from bot.basics.errors import Outage
from bot.basics.vocabulary import CommentId, Instant, IssueId, IssueRef, ItemState, RepoName
from bot.github import listing
from bot.github.comment import build_comment_call
from bot.github.objects import FetchedItem
from bot.github.port import GitHubAnswer, Outcome
from bot.github.reader import (
    NotOffered,
    build_item_call,
    build_repository_call,
    read_item,
    read_repository,
    require_answer,
)
from bot.orchestrator.sync.repository_import import ImportedInbound, RepositoryImport, build_import_source
from bot.record.comment import CommentKind, split_comment_id
from bot.record.draft_keys import make_report_cause, read_draft_id
from bot.record.inbound import CommentDeleted, ItemChange, ItemDeleted, ItemTransferred, ItemWritten
from bot.record.link import Origin
from bot.record.snapshots import GHOST
from bot.record.text import Place
from bot.state.feature_tables.holds import find_open_question
from bot.state.maintained_aspects import find_maintained_comment
from bot.state.model import Repository

GONE_STATUSES = (404, 410)


async def log_removed_items_and_comments(
    repo_import: RepositoryImport, since: Instant, listed: Mapping[int, FetchedItem], counted: Collection[IssueId] = ()
) -> None:
    """Log the known items that are missing from ``listed``, and the deleted comments of items updated since ``since``.

    ``listed`` holds the items that GitHub lists, by number. Each missing item is fetched to confirm that it
    is gone. Of the closed items, a scan checks only the ``counted`` ones. Raise Outage if GitHub cannot answer now.
    """
    missing = [
        known_item.id
        for known_item in repo_import.state.items.values()
        if known_item.id.repo == repo_import.repo and known_item.id.number not in listed
        if known_item.state is ItemState.OPEN or not repo_import.is_scan or known_item.id in counted
    ]
    for item in sorted(missing):
        await fetch_item_or_log_removal(repo_import, item)
    for listed_item in listed.values():
        if listed_item.updated_at >= since:
            await log_deleted_comments(repo_import, listed_item)


async def fetch_item_or_log_removal(repo_import: RepositoryImport, item: IssueId) -> FetchedItem | None:
    """Fetch a known item. If it is not in its place, log that it was deleted or transferred, and return None."""
    ref = repo_import.build_issue_ref(item.number)
    outcome = await repo_import.send_request(build_item_call(repo_import.installation, ref))
    if _are_issues_disabled(outcome):
        return None
    fetched_item = None if _is_gone(outcome) else read_item(outcome)
    if fetched_item is None:
        if _is_gone(await repo_import.send_request(build_repository_call(repo_import.installation, ref.repo))):
            raise Outage(f"GitHub does not show {ref.repo}")
        await repo_import.log_inbounds(
            ImportedInbound(f"gone/{item.number}", ItemDeleted(repo_import.build_source(GHOST), item))
        )
    elif is_item_at_ref(fetched_item, ref):
        return fetched_item
    else:
        await _log_transfer(repo_import, item, fetched_item)
    return None


async def find_or_fetch_repository(repo_import: RepositoryImport, name: RepoName) -> Repository | None:
    """Return the repository ``name`` from the state or else from GitHub, or None if it does not exist."""
    if (repository := repo_import.state.find_repository_by_name(name)) is not None:
        return repository
    outcome = await repo_import.send_request(build_repository_call(repo_import.installation, name))
    snapshot = None if _is_gone(outcome) else read_repository(outcome)
    return Repository(snapshot, None) if snapshot is not None else None


def is_item_at_ref(fetched_item: FetchedItem, ref: IssueRef) -> bool:
    """Return whether ``fetched_item`` has the repository and number of ``ref``, which a transferred item has not."""
    return (fetched_item.repository.casefold(), fetched_item.number) == (ref.repo.casefold(), ref.number)


async def _log_transfer(repo_import: RepositoryImport, item: IssueId, fetched_item: FetchedItem) -> None:
    """Log a transfer as GitHub reports it, with two inbounds: the item left, and it opened elsewhere."""
    new_repository = await find_or_fetch_repository(repo_import, fetched_item.repository)
    piece_name = f"gone/{item.number}"
    if new_repository is None:
        await repo_import.log_inbounds(
            ImportedInbound(piece_name, ItemTransferred(repo_import.build_source(GHOST), item, None, None))
        )
        return
    texts = repo_import.create_text_collector(Place(new_repository.snapshot.id, fetched_item.number))
    departure = ItemTransferred(
        repo_import.build_source(GHOST), item, texts.build_item_snapshot(fetched_item), new_repository.snapshot
    )
    await repo_import.log_inbounds(ImportedInbound(piece_name, departure, texts.all))
    if new_repository.installation is not None:
        texts = repo_import.create_text_collector(Place(new_repository.snapshot.id, fetched_item.number))
        opened = ItemWritten(
            build_import_source(new_repository, GHOST),
            texts.build_item_snapshot(fetched_item),
            ItemChange.OTHER,
            imported=True,
            moved_from=repo_import.repository.snapshot,
            since=fetched_item.closed_at,
        )
        await repo_import.log_inbounds(ImportedInbound(f"moved/{item.number}", opened, texts.all))


async def log_deleted_comments(
    repo_import: RepositoryImport, fetched_item: FetchedItem, thread: list[listing.FetchedComment] | None = None
) -> None:
    """Find and log the deleted comments of an item that state links, or whose texts are stored.

    A scan checks only those that state links. Comments that are in ``thread`` need no request of their own.
    """
    item = IssueId(repo_import.repo, fetched_item.number)
    relevant_comments = list_comments_to_check(repo_import, item)
    if thread is None and len(relevant_comments) > 2:
        try:
            thread = await listing.fetch_item_comments(repo_import.send_request, repo_import.installation, fetched_item)
        except NotOffered:
            thread = None
    await confirm_deleted_comments(repo_import, item, relevant_comments - {comment.id for comment in thread or ()})


def list_comments_to_check(repo_import: RepositoryImport, item: IssueId) -> set[CommentId]:
    """Return the comments of ``item`` whose deletion would matter. Reviews are left out, since they cannot be
    deleted.
    """
    state = repo_import.state
    origins = state.origins_of.get(item, ())
    comments = {origin.comment for origin in origins if state.statements[origin].text is not None}
    if not repo_import.is_scan:
        comments |= {*_list_stored_comments(repo_import, item), find_maintained_comment(item, state) or CommentId(0)}
        comments |= {question.comment} if (question := find_open_question(item, state)) else set()
    return {comment for comment in comments if comment and split_comment_id(comment)[0] is not CommentKind.REVIEW}


def _list_stored_comments(repo_import: RepositoryImport, item: IssueId) -> list[CommentId]:
    """List the comments of ``item`` whose texts are stored, without the made-up ones that hold a draft's notes."""
    history = repo_import.context.history
    return [
        comment
        for comment in history.find_stored_comments(item)
        if comment > 0 or not history.find_entries_by_key(make_report_cause(read_draft_id(comment)))
    ]


async def confirm_deleted_comments(
    repo_import: RepositoryImport, item: IssueId, comments: Collection[CommentId]
) -> None:
    """Ask GitHub for each of ``comments``, and log those that are gone."""
    for origin in (Origin(item, comment) for comment in sorted(comments)):
        call = build_comment_call(repo_import.installation, repo_import.repository.snapshot.name, origin)
        known_item = repo_import.state.items.get(item)
        if known_item is not None and _is_gone(await repo_import.send_request(call)):
            deleted = CommentDeleted(repo_import.build_source(GHOST), known_item, origin.comment)
            await repo_import.log_inbounds(ImportedInbound(f"gone/{item.number}/{origin.comment}", deleted))


def _is_gone(outcome: Outcome) -> bool:
    """Return whether GitHub's answer says that the requested thing is gone. Raise Outage if GitHub cannot
    answer now.
    """
    return require_answer(outcome, "what may be gone").status in GONE_STATUSES and not _are_issues_disabled(outcome)


def _are_issues_disabled(outcome: Outcome) -> bool:
    """Return whether GitHub's answer says that the repository has its issues turned off.

    The issues come back when they are turned on again.
    """
    match outcome:
        case GitHubAnswer(status=410, body={"message": str(message)}):
            return "disabled" in message
        case _:
            return False
