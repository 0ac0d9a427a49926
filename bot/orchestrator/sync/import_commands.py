"""Finds the commands whose webhooks are lost for good, and logs their texts as those webhooks would have.

This runs before the import reads the same texts for links. All functions may raise Outage.
"""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, IssueId
from bot.github import changes, reader
from bot.github.changes import ChangedItem
from bot.github.listing import FetchedComment
from bot.github.objects import FetchedItem
from bot.orchestrator.inputs.name_lookup import get_thread_grammar
from bot.orchestrator.inputs.text_parsing import parse_content
from bot.orchestrator.sync.repository_import import ImportedInbound, RepositoryImport
from bot.record.inbound import CommentSnapshot, CommentWritten, ItemChange, ItemWritten, Source
from bot.record.link import Origin
from bot.record.snapshots import LISTED_EDIT_DELIVERY
from bot.record.text import Place
from bot.state.feature_tables.commands_run import have_commands_run
from bot.state.imports import SCANS


async def log_comment_with_commands(repo_import: RepositoryImport, fetched_comment: FetchedComment) -> bool:
    """Log a comment if it has commands that no version of ecos has read. Return whether it was logged."""
    item = repo_import.state.items[IssueId(repo_import.repo, fetched_comment.number)]
    if fetched_comment.body is None or not _has_unanswered_commands(
        repo_import, Origin(item.id, fetched_comment.id), fetched_comment
    ):
        return False
    if fetched_comment.id in repo_import.context.history.find_stored_comments(item.id):
        return False
    texts = repo_import.create_text_collector(Place(repo_import.repo, fetched_comment.number, fetched_comment.id))
    body = texts.add_text(fetched_comment.body)
    comment = CommentSnapshot(
        fetched_comment.id, fetched_comment.author, body, fetched_comment.created_at, fetched_comment.updated_at
    )
    is_edited = fetched_comment.updated_at > fetched_comment.created_at
    written = CommentWritten(_make_source(repo_import, fetched_comment, is_edited), item, comment, is_edited)
    await repo_import.log_inbounds(
        ImportedInbound(f"command/{fetched_comment.number}/{fetched_comment.id}", written, texts.all)
    )
    return True


async def log_description_with_commands(repo_import: RepositoryImport, fetched_item: FetchedItem) -> None:
    """Log the opening of an unknown item if its description has commands."""
    item = IssueId(repo_import.repo, fetched_item.number)
    if item in repo_import.state.items or not _has_unanswered_commands(repo_import, Origin(item), fetched_item):
        return
    is_edited = await _is_description_edited(repo_import, fetched_item)
    change = ItemChange.EDITED if is_edited else ItemChange.OPENED
    texts = repo_import.create_text_collector(Place(repo_import.repo, fetched_item.number))
    source = _make_source(repo_import, fetched_item, is_edited)
    written = ItemWritten(
        source, texts.build_item_snapshot(fetched_item), change, since=fetched_item.closed_at, marks=fetched_item.marks
    )
    await repo_import.log_inbounds(ImportedInbound(f"command/{fetched_item.number}", written, texts.all))


def _has_unanswered_commands(
    repo_import: RepositoryImport, origin: Origin, fetched: FetchedComment | FetchedItem
) -> bool:
    """Return whether the text has commands, and was written while ecos served its repository but got no webhooks."""
    state = repo_import.state
    if repo_import.changed is None or repo_import.is_scan or repo_import.repo in SCANS.of(state):
        return False
    first_entry = repo_import.context.history.get_entry(Index(1))
    if state.app is None or first_entry is None or fetched.author.bot:
        return False
    if fetched.created_at < max(repo_import.changed, first_entry.entry.recorded_at):
        return False
    if have_commands_run(origin, state) or origin.item in state.transferred_to.values():
        return False
    grammar = get_thread_grammar(state, state.app, repo_import.repository.snapshot)
    return bool(parse_content(fetched.body or "", grammar, plan=False).placed)


async def _is_description_edited(repo_import: RepositoryImport, fetched_item: FetchedItem) -> bool:
    """Return whether the item's description was edited. If GitHub does not say, it counts as edited."""
    if fetched_item.updated_at == fetched_item.created_at:
        return False
    outcome = await repo_import.send_request(
        reader.build_item_call(repo_import.installation, repo_import.build_issue_ref(fetched_item.number))
    )
    current_item = reader.parse_if_present(outcome, ChangedItem, "an item")
    if current_item is None:
        return True
    edits = changes.read_editors(
        await repo_import.send_request(changes.build_editors_call(repo_import.installation, [current_item.node_id]))
    )
    return current_item.node_id not in edits or edits[current_item.node_id] is not None


def _make_source(repo_import: RepositoryImport, fetched: FetchedComment | FetchedItem, is_edited: bool) -> Source:
    source = repo_import.build_source(fetched.author)
    return replace(source, delivery=LISTED_EDIT_DELIVERY) if is_edited else source
