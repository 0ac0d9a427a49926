"""Describes a finished blocker for the tool ``context``: its last note, and the pull request that closed it."""

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.features.claims.facts import NOTES
from bot.features.claims.tools.arguments import ContextEntry
from bot.messaging.events.formats import format_timestamp
from bot.state.feature_tables.claims import find_closing_pull
from bot.vocabulary import IssueId
from bot.work.endings import get_end_reason

MAX_NOTE_CHARS = 1_000
"""The maximum length of a blocker's note, so that long notes leave room for all blockers.

The blocker's own context has the rest of the note.
"""


async def describe_finished_item(caller: Caller, item: IssueId) -> ContextEntry:
    """Return the last note of a finished item and the pull request that closed it. An open item gives no fields."""
    state = caller.state
    fields: ContextEntry = {}
    if get_end_reason(item, state) is None:
        return fields
    pull = find_closing_pull(item, state)
    if pull is not None and not pull.is_open_pull and pull.id.repo in caller.sees:
        fields["pull_request"] = str(caller.format_item_name(pull.id))
    for note in reversed(NOTES.of(state).get(item, ())):
        if (note_text := caller.get_stored_text(note.text)) is not None:
            passage = await caller.attribute_text(note_text, note.by, item.repo)
            row: JsonObject = {**passage.to_row(), "at": format_timestamp(note.at)}
            if len(row["text"] or "") > MAX_NOTE_CHARS:
                row |= {"text": row["text"][:MAX_NOTE_CHARS], "cut": True}
            fields["last_note"] = row
            break
    return fields
