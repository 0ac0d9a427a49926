"""What ``context`` tells of a finished blocker: its last note, and the pull request that closed it."""

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.features.claims.facts import NOTES
from bot.messaging.events.formats import timestamp
from bot.state.feature_tables.claims import deciding_pull
from bot.vocabulary import IssueId
from bot.work.status import ending


async def how_finished(caller: Caller, item: IssueId) -> JsonObject:
    """Nothing for an item that is open."""
    state, told = caller.state, JsonObject()
    if ending(item, state) is None:
        return told
    pull = deciding_pull(item, state)
    if pull is not None and not pull.is_open_pull and pull.id.repo in caller.sees:
        told["pull_request"] = str(caller.name(pull.id))
    for note in reversed(NOTES.of(state).get(item, ())):
        if (words := caller.words(note.text)) is not None:
            passage = await caller.passage(words, note.by, item.repo)
            return told | {"last_note": {**passage.row(), "at": timestamp(note.at)}}
    return told
