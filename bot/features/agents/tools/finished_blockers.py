"""Finds an issue's blockers for the tool ``context``, and describes how each was finished, or what it has joined."""

from collections.abc import Sequence

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.basics.vocabulary import IssueId, ItemKind, ItemState
from bot.features.agents.claims.facts import NOTES
from bot.features.agents.claims.pull_lookup import fetch_pull_from_github
from bot.messaging.events.formats import format_timestamp
from bot.runner_api.agent_tools import BlockerEntry
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import find_closing_pull, find_merged_closing_pull
from bot.state.feature_tables.shared_runs import find_joined_pull
from bot.state.model import State
from bot.work.endings import get_end_reason
from bot.work.graph import find_reachable
from bot.work.manual_steps import is_manual_step
from bot.work.plan import find_contained_work
from bot.work.status import WorkModel

MAX_NOTE_CHARS = 1_000
"""The maximum length of a blocker's note, so that long notes leave room for all blockers.

The blocker's own context has the rest of the note.
"""


def list_blockers(item: IssueId, joined_issues: Sequence[IssueId], work: WorkModel) -> list[IssueId]:
    """List what ``item`` waits for, and then all that it or ``joined_issues`` depend on, even if it is finished.

    The finished and joined issues within those dependencies come last, since they did the work of a sub-plan.
    A person's step, such as a release, brings its own dependencies, since it has no work to build on.
    """
    state = work.state

    def list_dependencies(issue: IssueId) -> list[IssueId]:
        found = (*work.find_blockers(issue), *work.find_own_and_inherited_dependencies(issue))
        return [dependency.item for dependency in found]

    def list_blockers_of_step(issue: IssueId) -> list[IssueId]:
        return list_dependencies(issue) if is_manual_step(issue, state) else []

    direct = [other for issue in (item, *joined_issues) for other in list_dependencies(issue)]
    behind_steps = [other for issue in direct for other in find_reachable(issue, list_blockers_of_step)]
    dependencies = [*direct, *behind_steps]
    finished_parts = (
        part
        for dependency in dict.fromkeys(dependencies)
        for part in find_contained_work(dependency, work)
        if part in state.items and state.items[part].kind is ItemKind.ISSUE and is_finished_or_joined(part, state)
    )
    blockers = dict.fromkeys((*work.list_awaited_items(item), *dependencies, *finished_parts))
    return [blocker for blocker in blockers if blocker != item]


def is_finished_or_joined(item: IssueId, state: State) -> bool:
    return get_end_reason(item, state) is not None or find_joined_pull(item, state) is not None


async def describe_blocker_progress(caller: Caller, item: IssueId, work: WorkModel) -> BlockerEntry:
    """Return the fields that say how the blocker ``item`` was finished, or which pull requests it has joined."""
    if get_end_reason(item, caller.state) is not None:
        return await _describe_finished_item(caller, item)
    pulls = [find_joined_pull(piece, caller.state) for piece in work.list_leaf_items(item)]
    if not pulls or None in pulls:
        return {}
    names = {str(caller.format_item_name(pull)) for pull in pulls if pull}
    return {"joined_pull_requests": sorted(names)}


async def _describe_finished_item(caller: Caller, item: IssueId) -> BlockerEntry:
    """Return the last note of a finished item and the pull request that closed it."""
    state = caller.state
    fields: BlockerEntry = {}
    pull = find_pull_of_item(item, state)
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


def find_pull_of_item(item: IssueId, state: State) -> IssueId | None:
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
