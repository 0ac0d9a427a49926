"""Erases notes or the pad of a session, and of the sessions that were restored from it."""

from bot.agents.caller import Caller
from bot.agents.calls import Calls
from bot.config.values import quoted
from bot.errors import UserMistake
from bot.features.sessions.inbounds import SessionCalled
from bot.features.sessions.yjs.service import Sessions
from bot.frozen import replace
from bot.record.session import TASK_KINDS, Note, SessionId
from bot.state.feature_tables.claims import TERMINAL
from bot.state.feature_tables.sessions import Session, sessions_at, task_name
from bot.vocabulary import Permission

WHOLE = {"all": "Everything", "pad": "The pad"}


async def erase(
    caller: Caller, call: SessionCalled, what: str, calls: Calls, sessions: Sessions
) -> str:
    """``what``: a key of ``WHOLE``, or the id of a note, which goes from all sessions. Returns a message."""
    contents = await sessions.contents(call.session)
    notes = {one for one in contents.notes if what in ("all", one.id)}
    tasks = {task_name(one.text) for one in notes if one.kind in TASK_KINDS}
    notes |= {
        one for one in contents.notes if one.kind in TASK_KINDS and task_name(one.text) in tasks
    }
    every = dict(sessions_at(call.item, caller.state))
    await _check(caller, call, what, notes, every)
    meant = _with_copies(call.session, every) if what in WHOLE else {*every}
    kept = {one.words.text for name in every.keys() - meant for one in every[name].logged}
    pad = await sessions.erasures(call.session, (), pad=what in WHOLE)
    changed, shared = [], False
    texts = {
        name: {one.words.text for one in every[name].logged if one.note(caller.words) in notes}
        for name in meant
    }
    for name in sorted(meant):
        if erasures := (*await sessions.erasures(name, notes, pad=False), *pad):
            await calls.in_session(replace(call, session=name, erasures=erasures))
        if gone := texts[name] - kept:
            await calls.erase(sorted(gone), f"{call.by} erased it in session {name}")
        if (erasures or gone) and name != call.session:
            changed.append(name)
        shared = shared or gone != texts[name]
    await sessions.documents.follow()
    said = (
        f"{WHOLE.get(what, f'Note {what}')} of session {call.session} is erased.",
        changed and f"So is its copy in {', '.join(changed)}.",
        notes and "If a reply or an approved section on GitHub shows it, remove it there.",
        shared and "Some notes stay, since the original session shares them: erase them there.",
        contents.unheard
        and "Unreachable replicas erase it when they return. Edits that only they have are not erased.",
    )
    return " ".join(str(one) for one in said if one)


async def _check(
    caller: Caller,
    call: SessionCalled,
    what: str,
    notes: set[Note],
    every: dict[SessionId, Session],
) -> None:
    """A comment may contain several notes, and the ledger may have several versions of it."""
    if what not in WHOLE:
        if not notes:
            raise UserMistake(
                f"session {call.session} has no note {quoted(what)}: give a note's id"
            )
        logged = (one for session in every.values() for one in session.logged)
        if any(one.words.start and one.note(caller.words) in notes for one in logged):
            raise UserMistake(
                "this note was written on GitHub: delete its comment, or give the comment's address to "
                "`ecos erase`; both erase all notes of that comment"
            )
    if caller.holder != TERMINAL and (what in WHOLE or {one.by for one in notes} != {str(call.by)}):
        roles = await caller.access.roles(caller.grant, [call.item.repo])
        if not roles[call.item.repo].covers(Permission.MAINTAIN):
            raise UserMistake(
                "to erase what others wrote, you need maintain rights or the terminal"
            )


def _with_copies(name: SessionId, every: dict[SessionId, Session]) -> set[SessionId]:
    copies = (other for other, one in every.items() if one.source and one.source.session == name)
    return ({name} & every.keys()).union(*(_with_copies(one, every) for one in copies))
