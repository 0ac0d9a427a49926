"""Describes a finished blocker for the tool ``context``: its last note, and the pull request that closed it."""

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.features.claims.facts import NOTES
from bot.features.claims.pull_lookup import fetch_pull_from_github
from bot.features.claims.tools.arguments import ContextEntry
from bot.messaging.events.formats import format_timestamp
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import find_closing_pull, find_merged_closing_pull
from bot.state.model import State
from bot.vocabulary import IssueId, ItemState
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
    pull = _find_pull_of_item(item, state)
    if pull is not None and pull.repo in caller.sees and await _is_merged(caller, pull):
        fields["pull_request"] = str(caller.format_item_name(pull))
    for note in reversed(NOTES.of(state).get(item, ())):
        if (note_text := caller.get_stored_text(note.text)) is not None:
            passage = await caller.attribute_text(note_text, note.by, item.repo)
            row: JsonObject = {**passage.to_row(), "at": format_timestamp(note.at)}
            if len(row["text"] or "") > MAX_NOTE_CHARS:
                row |= {"text": row["text"][:MAX_NOTE_CHARS], "cut": True}
            fields["last_note"] = row
            break
    return fields


def _find_pull_of_item(item: IssueId, state: State) -> IssueId | None:
    """Return the pull request that most likely finished ``item``, or None if it has none.

    That is a merged one, or else an open one, or else one that a runner reported and ecos has not read yet.
    """
    if closing_pull := find_merged_closing_pull(item, state) or find_closing_pull(item, state):
        return closing_pull.id
    agent_run = AGENT_RUNS.of(state).get(item)
    if agent_run and agent_run.pull and agent_run.pull not in state.items:
        return agent_run.pull
    return None


async def _is_merged(caller: Caller, pull: IssueId) -> bool:
    """Return whether ``pull`` is merged, and ask GitHub unless the state already says so.

    GitHub reports a merge and the closing of its issue separately, and in any order. The closing alone makes
    the next issue ready, so its agent can start before ecos has heard of the merge.
    """
    snapshot = caller.state.items.get(pull)
    if snapshot and snapshot.state is ItemState.MERGED:
        return True
    github_pull = await fetch_pull_from_github(caller.access.github.send, pull, caller.state)
    return github_pull is not None and github_pull.merged_at is not None
