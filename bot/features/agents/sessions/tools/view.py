"""Formats a session for the results of the tools."""

from collections import Counter
from collections.abc import Iterable

from bot.api.arguments import JsonObject
from bot.api.attributed_text import AttributedText, AttributedTextRow
from bot.api.caller import Caller
from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant, IssueId
from bot.features.agents.sessions.tools.arguments import SessionHead
from bot.features.agents.sessions.yjs.service import SessionService, is_recently_heard
from bot.messaging.events.formats import format_timestamp
from bot.record.session import TASK_KINDS, Note, NoteConsistencyStrategy, NoteKind, SessionId
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.sessions import (
    SESSIONS,
    SessionContents,
    SessionRecord,
    build_task_board,
    list_item_sessions,
    normalize_task_name,
)

REPORT_LIST_FIELDS = ("tasks", "decisions", "findings", "notes", "participants")
MAX_CONTEXT_SESSIONS = 3
"""The most sessions that are shown in the context of an issue."""


class FormattedNote(AttributedTextRow):
    id: str
    at: str


def format_session_head(caller: Caller, session_id: SessionId, session: SessionRecord) -> SessionHead:
    """Return the fields that identify a session and give its status and lifetime."""
    return {
        "session": session_id,
        "item": str(caller.format_item_name(session.item)),
        "status": "open" if session.closed is None else "closed",
        "sync_strategy": session.strategy.value,
        "opened": format_timestamp(session.opened),
        "ends": format_timestamp(session.ends_at),
    }


def format_note(note: Note) -> FormattedNote:
    """Return a note as a JSON object, with a maintainer or an agent as its origin.

    Only agents, and people with triage rights, can write in a session.
    """
    passage = AttributedText(note.text, note.by, "maintainer" if note.by[:1] == "@" else "agent", True)
    return {"id": note.id, **passage.to_row(), "at": format_timestamp(note.at)}


def format_session_contents(
    contents: SessionContents, participant_names: list[str], present: set[str], size: int
) -> JsonObject:
    """Return the participants, tasks, notes and pad of a session as the fields of a report.

    In each list, what matters least comes last. What cannot fit into ``size`` is left out already.
    """
    tasks = sorted(build_task_board(contents.notes), key=lambda task: task.kind is NoteKind.DONE)
    names = dict.fromkeys((*participant_names, *(note.by for note in contents.notes), *sorted(present)))
    notes = {
        f"{kind}s": [note for note in reversed(contents.notes) if note.kind is kind]
        for kind in (NoteKind.DECISION, NoteKind.FINDING, NoteKind.NOTE)
    }
    counts = {name: len(listed_notes) for name, listed_notes in {"tasks": tasks, **notes}.items()}
    max_rows = size // 20
    return {
        "participants": [{"name": participant, "present": participant in present} for participant in names],
        "tasks": [{"status": task.kind.value} | format_note(task) for task in tasks[:max_rows]],
        **{name: [*map(format_note, listed_notes[:max_rows])] for name, listed_notes in notes.items()},
        "pad": AttributedText(contents.pad[:size], "", "agent", readable=True).get_readable_text(),
        "pad_origin": "agent",
        "counts": {"participants": len(names), **counts},
        "left_out": {name: count - max_rows for name, count in counts.items() if count > max_rows},
    }


async def format_context_sessions(
    sessions: SessionService, caller: Caller, items: list[IssueId], size: int, left_out: dict[str, int | str]
) -> JsonObject:
    """Return the sessions of the first few ``items`` that have one, with their notes, for the context of an issue.

    Plain notes and finished tasks come last, so they are left out first. What is omitted is recorded in
    ``left_out``.
    """
    items_with_sessions = {session.item for session in SESSIONS.of(caller.state).values()}
    item_sessions = [list_item_sessions(item, caller.state)[0] for item in items if item in items_with_sessions]
    all_notes = list[tuple[str, Note]]()
    left_out["sessions"] = len(item_sessions[MAX_CONTEXT_SESSIONS:])
    try:
        for session_id, _ in item_sessions[:MAX_CONTEXT_SESSIONS]:
            notes = (await sessions.read_contents(session_id)).notes
            shown_notes = (*build_task_board(notes), *(note for note in notes[::-1] if note.kind not in TASK_KINDS))
            all_notes += ((session_id, note) for note in shown_notes)
    except Outage:
        left_out["session_documents"] = "ecos cannot read them at present"
    all_notes.sort(key=lambda pair: (pair[1].kind is NoteKind.DONE, pair[1].kind is NoteKind.NOTE))
    entries = [
        {"session": session_id, "kind": note.kind.value} | format_note(note)
        for session_id, note in all_notes[: size // 20]
        if await _may_read_note(caller, note, items[0])
    ]
    left_out["session_notes"] = len(all_notes) - len(entries)
    return {
        "sessions": [format_session_head(caller, *pair) for pair in item_sessions[:MAX_CONTEXT_SESSIONS]],
        "session_notes": entries,
    }


async def _may_read_note(caller: Caller, note: Note, item: IssueId) -> bool:
    writer = ClaimHolder(login=note.by[1:]) if note.by[:1] == "@" else ClaimHolder(agent=note.by)
    return (await caller.attribute_text(None, writer, item.repo)).readable


def describe_previous_task_status(text: str, notes: Iterable[Note]) -> str:
    """Return a sentence that says what status the task in ``text`` had before, or that it is new.

    This lets the writer notice a mistyped task, or one that somebody else works on.
    """
    name = normalize_task_name(text)
    task_notes = [note for note in notes if note.kind in TASK_KINDS and normalize_task_name(note.text) == name]
    return f" The task was {max(task_notes).kind}, by {max(task_notes).by}." if task_notes else " This is a new task."


def describe_sync_status(session_id: SessionId, session: SessionRecord, sessions: SessionService) -> JsonObject:
    """Describe how far this replica's copy of a session agrees with those of the other replicas."""
    if session.strategy is NoteConsistencyStrategy.STRONG:
        meaning = "Notes go through the log, so this has every note that was confirmed anywhere."
        return {"meaning": meaning, "replicas": []}
    other_replicas = sessions.list_replica_standings(session_id)
    in_sync = [
        replica for replica in other_replicas if is_recently_heard(replica) and not replica.ahead and not replica.behind
    ]
    if not other_replicas:
        meaning = "This is the only replica, so it has all that was sent."
    elif in_sync == other_replicas:
        meaning = (
            f"Each replica takes notes by itself. All {len(other_replicas) + 1}, with this one, have the same now."
        )
    else:
        meaning = (
            f"Each replica takes notes by itself. {len(in_sync) + 1} of {len(other_replicas) + 1} are known to have "
            "this state; notes that were written at the others may be missing here."
        )
    if len(in_sync) + 1 < session.replicas:
        meaning += f" {session.replicas} copies were asked for."
    replicas = [
        {"name": replica.name, "health": replica.health.value, "heard_ms": replica.heard}
        | {"ahead": replica.ahead, "behind": replica.behind}
        for replica in other_replicas
    ]
    return {"meaning": meaning, "replicas": replicas}


def describe_changes_since(
    session: SessionRecord, as_of: Instant, past_contents: SessionContents, current_contents: SessionContents
) -> str:
    """Return a sentence that sums up what has happened in a session since ``as_of``."""
    new_notes = sorted({*current_contents.notes}.difference(past_contents.notes))
    kinds = Counter("task change" if note.kind in TASK_KINDS else note.kind for note in new_notes)
    counts = (f"{count:,} {kind}{'s' * (count > 1)}" for kind, count in kinds.items())
    joined = [participant.name for participant in session.participants if participant.since > as_of]
    parts = (
        new_notes and f"{', '.join(counts)} by {_abbreviate_names([*dict.fromkeys(note.by for note in new_notes)])}",
        joined and f"{_abbreviate_names(joined)} joined",
        past_contents.pad != current_contents.pad and "the pad was edited",
        session.closed is not None and session.closed > as_of and "the session was closed",
    )
    return f"Since then: {'; '.join(str(part) for part in parts if part) or 'nothing'}."


def _abbreviate_names(names: list[str]) -> str:
    """Join up to four names with commas. Of more names, give three and the number of the others."""
    return ", ".join(names) if len(names) <= 4 else f"{', '.join(names[:3])} and {len(names) - 3} others"
