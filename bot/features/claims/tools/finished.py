"""What ``context`` tells of a finished blocker: its last note, and the pull request that closed it."""

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.features.claims.facts import NOTES
from bot.messaging.events.formats import timestamp
from bot.state.feature_tables.claims import find_closing_pull
from bot.vocabulary import IssueId
from bot.work.endings import get_end_reason

SHOWN = 1_000
"""Characters of a note, so that long ones leave room for all blockers. The blocker's own context has the rest."""


async def how_finished(caller: Caller, item: IssueId) -> JsonObject:
    """Nothing for an item that is open."""
    state = caller.state
    told = JsonObject()
    if get_end_reason(item, state) is None:
        return told
    pull = find_closing_pull(item, state)
    if pull is not None and not pull.is_open_pull and pull.id.repo in caller.sees:
        told["pull_request"] = str(caller.name(pull.id))
    for note in reversed(NOTES.of(state).get(item, ())):
        if (words := caller.words(note.text)) is not None:
            passage = await caller.passage(words, note.by, item.repo)
            row: JsonObject = {**passage.row(), "at": timestamp(note.at)}
            if len(row["text"] or "") > SHOWN:
                row |= {"text": row["text"][:SHOWN], "cut": True}
            return told | {"last_note": row}
    return told
