"""Finds the commands whose webhooks are lost for good, and logs their texts as those webhooks would have.

It runs before the import reads the same texts for links. All functions raise Outage.
"""

from bot.frozen import replace
from bot.github import changes, reader
from bot.github.changes import ChangedItem
from bot.github.listing import CommentRead
from bot.github.objects import ItemRead
from bot.orchestrator.inputs.name_lookup import grammar_of
from bot.orchestrator.inputs.text_parsing import reading_of
from bot.orchestrator.sync.import_piece import Import, Piece
from bot.record.inbound import CommentSnapshot, CommentWritten, ItemChange, ItemWritten, Source
from bot.record.link import Origin
from bot.record.snapshots import LISTED_EDIT_DELIVERY
from bot.record.text import Place
from bot.state.feature_tables.commands_run import have_commands_run
from bot.state.imports import SCANS
from bot.vocabulary import Index, IssueId


async def answer_comment(work: Import, found: CommentRead) -> bool:
    """Log a comment if it has commands that no version of ecos has read. Return whether it has."""
    item = work.state.items[IssueId(work.repo, found.number)]
    if found.body is None or not _is_unanswered(work, Origin(item.id, found.id), found):
        return False
    if found.id in work.context.history.comments_at(item.id):
        return False
    texts = work.texts(Place(work.repo, found.number, found.id))
    body = texts.lay_aside(found.body)
    comment = CommentSnapshot(found.id, found.author, body, found.created_at, found.updated_at)
    is_edited = found.updated_at > found.created_at
    written = CommentWritten(_make_source(work, found, is_edited), item, comment, is_edited)
    await work.say(Piece(f"command/{found.number}/{found.id}", written, texts.all))
    return True


async def answer_description(work: Import, found: ItemRead) -> None:
    """Log the opening of an unknown item if its description has commands."""
    item = IssueId(work.repo, found.number)
    if item in work.state.items or not _is_unanswered(work, Origin(item), found):
        return
    is_edited = await _is_edited(work, found)
    change = ItemChange.EDITED if is_edited else ItemChange.OPENED
    texts = work.texts(Place(work.repo, found.number))
    source = _make_source(work, found, is_edited)
    written = ItemWritten(
        source, texts.item(found), change, since=found.closed_at, marks=found.marks
    )
    await work.say(Piece(f"command/{found.number}", written, texts.all))


def _is_unanswered(work: Import, origin: Origin, found: CommentRead | ItemRead) -> bool:
    """Whether the text has commands, and was written while ecos served its repository but got no webhooks."""
    state = work.state
    first = work.context.history.entry(Index(1))
    if work.changed is None or work.scans or work.repo in SCANS.of(state):
        return False
    if state.app is None or first is None or found.author.bot:
        return False
    if found.created_at < max(work.changed, first.entry.recorded_at):
        return False
    if have_commands_run(origin, state) or origin.item in state.moved.values():
        return False
    grammar = grammar_of(state, state.app, work.home.snapshot)
    return bool(reading_of(found.body or "", grammar, plan=False).placed)


async def _is_edited(work: Import, found: ItemRead) -> bool:
    """If GitHub does not say, a description counts as edited."""
    if found.updated_at == found.created_at:
        return False
    outcome = await work.ask(reader.item_call(work.access, work.ref(found.number)))
    shown = reader.if_present(outcome, ChangedItem, "an item")
    if shown is None:
        return True
    edits = changes.read_editors(await work.ask(changes.editors_call(work.access, [shown.node_id])))
    return shown.node_id not in edits or edits[shown.node_id] is not None


def _make_source(work: Import, found: CommentRead | ItemRead, is_edited: bool) -> Source:
    source = work.source(found.author)
    return replace(source, delivery=LISTED_EDIT_DELIVERY) if is_edited else source
