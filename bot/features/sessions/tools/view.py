"""A session as the tools show it."""

from collections import Counter
from collections.abc import Iterable

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.api.passage import Passage
from bot.errors import Outage
from bot.features.sessions.tools.arguments import SessionHead
from bot.features.sessions.yjs.service import Sessions, is_heard
from bot.messaging.events.formats import timestamp
from bot.record.session import TASK_KINDS, Note, NoteKind, SessionId, Strategy
from bot.state.feature_tables.sessions import (
    SESSIONS,
    Session,
    SessionContents,
    build_task_board,
    list_item_sessions,
    normalize_task_name,
)
from bot.vocabulary import Instant, IssueId

LISTS = ("tasks", "decisions", "findings", "notes", "participants")
NEAREST = 3
"""Sessions in the context of an issue."""


def head(caller: Caller, name: SessionId, session: Session) -> SessionHead:
    return {
        "session": name,
        "item": str(caller.name(session.item)),
        "status": "open" if session.closed is None else "closed",
        "sync_strategy": session.strategy.value,
        "opened": timestamp(session.opened),
        "ends": timestamp(session.ends_at),
    }


def entry(note: Note) -> JsonObject:
    """Only agents, and people with triage rights, can write in a session."""
    passage = Passage(note.text, note.by, "maintainer" if note.by[:1] == "@" else "agent", True)
    return {"id": note.id, **passage.row(), "at": timestamp(note.at)}


def body(contents: SessionContents, joined: list[str], present: set[str], size: int) -> JsonObject:
    """In each list, what matters least is last. What cannot fit into ``size`` is left out already."""
    tasks = sorted(build_task_board(contents.notes), key=lambda one: one.kind is NoteKind.DONE)
    names = dict.fromkeys((*joined, *(one.by for one in contents.notes), *sorted(present)))
    notes = {
        f"{kind}s": [one for one in reversed(contents.notes) if one.kind is kind]
        for kind in (NoteKind.DECISION, NoteKind.FINDING, NoteKind.NOTE)
    }
    counts = {name: len(each) for name, each in {"tasks": tasks, **notes}.items()}
    most = size // 20
    return {
        "participants": [{"name": one, "present": one in present} for one in names],
        "tasks": [{"status": one.kind.value} | entry(one) for one in tasks[:most]],
        **{name: [*map(entry, each[:most])] for name, each in notes.items()},
        "pad": Passage(contents.pad[:size], "", "agent", readable=True).text(),
        "pad_origin": "agent",
        "counts": {"participants": len(names), **counts},
        "left_out": {name: count - most for name, count in counts.items() if count > most},
    }


async def nearest(
    sessions: Sessions,
    caller: Caller,
    items: list[IssueId],
    size: int,
    left_out: dict[str, int | str],
) -> JsonObject:
    """The sessions of the first of ``items``. Plain notes and finished tasks are last, so they are left out first."""
    having = {session.item for session in SESSIONS.of(caller.state).values()}
    near = [list_item_sessions(item, caller.state)[0] for item in items if item in having]
    each = list[tuple[str, Note]]()
    left_out["sessions"] = len(near[NEAREST:])
    try:
        for name, _ in near[:NEAREST]:
            notes = (await sessions.contents(name)).notes
            shown = (
                *build_task_board(notes),
                *(note for note in notes[::-1] if note.kind not in TASK_KINDS),
            )
            each += ((name, note) for note in shown)
    except Outage:
        left_out["session_documents"] = "ecos cannot read them at present"
    each.sort(key=lambda pair: (pair[1].kind is NoteKind.DONE, pair[1].kind is NoteKind.NOTE))
    entries = [
        {"session": name, "kind": note.kind.value} | entry(note)
        for name, note in each[: size // 20]
    ]
    left_out["session_notes"] = len(each) - len(entries)
    return {"sessions": [head(caller, *pair) for pair in near[:NEAREST]], "session_notes": entries}


def task_before(text: str, notes: Iterable[Note]) -> str:
    """So that the writer notices a mistyped task, or one that another works on."""
    name = normalize_task_name(text)
    same = [
        one for one in notes if one.kind in TASK_KINDS and normalize_task_name(one.text) == name
    ]
    return f" The task was {max(same).kind}, by {max(same).by}." if same else " This is a new task."


def sync(name: SessionId, session: Session, sessions: Sessions) -> JsonObject:
    if session.strategy is Strategy.STRONG:
        meaning = "Notes go through the log, so this has every note that was confirmed anywhere."
        return {"meaning": meaning, "replicas": []}
    others = sessions.standings(name)
    level = [one for one in others if is_heard(one) and not one.ahead and not one.behind]
    if not others:
        meaning = "This is the only replica, so it has all that was sent."
    elif level == others:
        meaning = f"Each replica takes notes by itself. All {len(others) + 1}, with this one, have the same now."
    else:
        meaning = (
            f"Each replica takes notes by itself. {len(level) + 1} of {len(others) + 1} are known to have "
            "this state; notes that were written at the others may be missing here."
        )
    if len(level) + 1 < session.replicas:
        meaning += f" {session.replicas} copies were asked for."
    replicas = [
        {"name": one.name, "health": one.health.value, "heard_ms": one.heard}
        | {"ahead": one.ahead, "behind": one.behind}
        for one in others
    ]
    return {"meaning": meaning, "replicas": replicas}


def since(session: Session, at: Instant, then: SessionContents, now: SessionContents) -> str:
    new = sorted({*now.notes}.difference(then.notes))
    kinds = Counter("task change" if one.kind in TASK_KINDS else one.kind for one in new)
    counts = (f"{count:,} {kind}{'s' * (count > 1)}" for kind, count in kinds.items())
    joined = [one.name for one in session.participants if one.since > at]
    parts = (
        new and f"{', '.join(counts)} by {_some([*dict.fromkeys(one.by for one in new)])}",
        joined and f"{_some(joined)} joined",
        then.pad != now.pad and "the pad was edited",
        session.closed is not None and session.closed > at and "the session was closed",
    )
    return f"Since then: {'; '.join(str(one) for one in parts if one) or 'nothing'}."


def _some(names: list[str]) -> str:
    return (
        ", ".join(names)
        if len(names) <= 4
        else f"{', '.join(names[:3])} and {len(names) - 3} others"
    )
