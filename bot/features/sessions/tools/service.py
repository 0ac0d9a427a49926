"""The handlers of the tools for sessions. The rights are those on the session's issue."""

import asyncio
import dataclasses
import re
from typing import cast

from bot.api.arguments import JsonObject, checked
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.api.fitting import fitted
from bot.config.values import quoted
from bot.errors import UserMistake
from bot.features.sessions.inbounds import SessionCalled, SessionVerb
from bot.features.sessions.messages import SessionRefused
from bot.features.sessions.rules import act
from bot.features.sessions.texts import refusal
from bot.features.sessions.tools import arguments as tools
from bot.features.sessions.tools import view
from bot.features.sessions.yjs.service import Sessions
from bot.features.sessions.yjs.warnings import CLOSED, MISSING, warnings
from bot.frozen import replace
from bot.messaging.events.formats import timestamp
from bot.messaging.group import Group, commit
from bot.messaging.tokens import OPERATOR
from bot.record import codec
from bot.record.payload import Erased
from bot.record.session import TASK_KINDS, Note, NoteKind, SessionId, Strategy
from bot.record.text import Span, Text
from bot.state.feature_tables.claims import TERMINAL_HOLDER
from bot.state.feature_tables.sessions import (
    SESSIONS,
    LoggedNote,
    RestoreSource,
    Session,
    find_last_opened_session,
    list_item_sessions,
    normalize_task_name,
    parse_iso_time,
)
from bot.state.reach import find_unreachable_repos
from bot.vocabulary import Instant, Permission, TextId

LISTED = 200
WHOLE = {"all": "Everything", "pad": "The pad"}


class SessionTools:
    def __init__(self, calls: Calls, sessions: Sessions, group: Group) -> None:
        self._calls = calls
        self._sessions = sessions
        self._group = group

    async def create(self, caller: Caller, asked: tools.SessionCreate) -> tools.SessionReport:
        item = caller.workable(asked.item)
        new = self._new_id()
        running = 1 + len(self._sessions.standings(new))
        too_few = f"{asked.replicas} replicas were asked for, and this ecos has {running}"
        joins = any(one.closed is None for _, one in list_item_sessions(item, caller.state))
        if asked.replicas > running and not joins:
            raise UserMistake(
                f"{too_few}: leave the number out, or start a group with `ecos orchestrate`"
            )
        strategy = Strategy(asked.sync_strategy or Strategy.EVENTUAL)
        await commit_call(
            self._calls,
            SessionCalled(
                item=item,
                verb=SessionVerb.OPEN,
                session=new,
                by=caller.holder,
                strategy=strategy,
                replicas=asked.replicas,
            ),
        )
        name, session = _named(caller, asked.item)
        message = f"Session {name} is open for {caller.name(item)}."
        if name != new:
            message = f"{caller.name(item)} has the open session {name} already; you joined it."
            if asked.sync_strategy and session.strategy is not strategy:
                message += f" It stays {session.strategy}: close it to create another."
        if asked.replicas > running:
            message += f" {too_few}: `ecos orchestrate` starts a group."
        self._sessions.saw(name, str(caller.holder))
        return await self._shown(caller, name, {"message": message})

    async def join(self, caller: Caller, asked: tools.SessionJoin) -> tools.SessionReport:
        await commit_call(self._calls, call := _call(caller, asked.session, SessionVerb.JOIN))
        self._sessions.saw(call.session, str(caller.holder))
        message = f"You joined session {call.session} of {caller.name(call.item)}."
        return await self._shown(caller, call.session, {"message": message}, asked.size)

    async def note(self, caller: Caller, asked: tools.SessionNote) -> tools.SessionNoted:
        name, session = await self._current(caller, asked.session)
        call = _call(caller, name, SessionVerb.NOTE)
        by = str(caller.holder)
        kind = NoteKind(asked.kind)
        words = checked("note", asked.text)
        if session.closed is not None:
            raise UserMistake(CLOSED)
        before = (
            view.task_before(words, await self._sessions.notes(name)) if kind in TASK_KINDS else ""
        )
        if session.strategy is Strategy.STRONG:
            text = self._calls.text(words, session.item)
            span = Span(text.id, 0, len(words))
            await commit_call(self._calls, replace(call, note_kind=kind, words=span), text)
            note = LoggedNote(by, caller.ports.now(), kind, span).load_note(lambda _: words)
            assert note is not None
        else:
            note = await self._sessions.note(name, by, kind, words)
        self._sessions.saw(name, by)
        message = f"Noted as {note.id} in session {name} of {caller.name(session.item)}.{before}"
        return {**self._done(caller, name, message), "id": note.id}

    async def show(self, caller: Caller, asked: tools.SessionShow) -> tools.SessionReport:
        name, session = await self._current(caller, asked.session)
        if asked.timestamp is None:
            message = f"Session {name} of {caller.name(session.item)}."
            return await self._shown(caller, name, {"message": message}, asked.size)
        name, session, at = _then(caller, asked.session, asked.timestamp)
        then = await self._sessions.contents(name, at)
        now = await self._sessions.contents(name)
        joined = [one.name for one in session.participants if one.since <= at]
        message = f"Session {name} of {caller.name(session.item)} as of {timestamp(at)}."
        past = {"as_of": timestamp(at), "since": view.since(session, at, then, now)}
        body = view.body(then, joined, set(), asked.size)
        return _report({**self._done(caller, name, message), **past, **body}, asked.size)

    async def rows(self, caller: Caller, asked: tools.SessionList) -> tools.SessionRows:
        item = caller.item(asked.item) if asked.item else None
        found = sorted(
            (one.closed is not None, -one.index, name, one)
            for name, one in SESSIONS.of(caller.state).items()
            if one.item.repo in caller.sees and item in (None, one.item)
        )
        listed: list[tools.SessionRow] = [
            {**view.head(caller, name, one), "participants": [who.name for who in one.participants]}
            for *_, name, one in found[:LISTED]
        ]
        more = f"; the first {LISTED} are listed, so name an issue" if found[LISTED:] else ""
        return {"ok": True, "message": f"Sessions: {len(found)}{more}.", "sessions": listed}

    async def restore(self, caller: Caller, asked: tools.SessionRestore) -> tools.SessionReport:
        (name, session, at) = _then(caller, asked.session, asked.timestamp)
        new = self._new_id()
        call = replace(
            _call(caller, name, SessionVerb.OPEN), session=new, source=RestoreSource(name, at)
        )
        then = await self._sessions.contents(name, at)
        now = await self._sessions.contents(name)

        async def copy() -> None:
            await commit_call(self._calls, replace(call, replicas=session.replicas))
            await self._sessions.copy(name, at, new)

        await asyncio.shield(copy())  # if the caller leaves, the new session must not stay empty
        message = f"Session {new} is a copy of {name} as of {timestamp(at)}."
        if session.closed is None:
            message += f" {name} stays open; {caller.name(session.item)} now means {new}."
        if then.unheard:
            message += " Some replicas did not answer, so notes may be missing."
        more = {"message": message, "since": view.since(session, at, then, now)}
        return await self._shown(caller, new, more)

    async def erase(self, caller: Caller, asked: tools.SessionErase) -> tools.SessionOutcome:
        if caller.grant == OPERATOR:  # `ecos erase` also erases what is out of reach
            repos = caller.sees | find_unreachable_repos(caller.state)
            caller = dataclasses.replace(caller, sees=repos, works=repos)
        call = _call(caller, asked.session, SessionVerb.ERASE)
        what = asked.note.strip().lower()
        message = await _erase(caller, call, what, self._calls, self._sessions)
        return self._done(caller, call.session, message)

    async def close(self, caller: Caller, asked: tools.SessionClose) -> tools.SessionOutcome:
        await commit_call(self._calls, call := _call(caller, asked.session, SessionVerb.CLOSE))
        notes = (await self._sessions.contents(call.session)).notes
        result = "It has no findings or decisions to propose."
        if any(one.kind in (NoteKind.FINDING, NoteKind.DECISION) for one in notes):
            result = f"Its findings and decisions will be proposed in {caller.name(call.item)}."
        other, session = _named(caller, str(caller.name(call.item)))
        if session.closed is None:
            result += f" {caller.name(call.item)} now means {other}, which is still open."
        return self._done(caller, call.session, f"Session {call.session} is closed. {result}")

    async def _current(self, caller: Caller, words: str) -> tuple[SessionId, Session]:
        """For the tools that a replica also answers while it is cut off: all but eventual sessions need the group."""
        try:
            if (found := _named(caller, words))[1].strategy is Strategy.EVENTUAL:
                return found
        except UserMistake:
            pass  # it may be new
        await self._group.catch_up()
        return _named(caller, words)

    async def _shown(
        self, caller: Caller, name: SessionId, more: JsonObject, size: int = tools.SIZE
    ) -> tools.SessionReport:
        contents = await self._sessions.contents(name)
        session = _named(caller, name)[1]
        result = {**self._done(caller, name, ""), **more}
        result["sync"] = view.sync(name, session, self._sessions)
        if session.strategy is Strategy.EVENTUAL:
            result["path"] = f"/sessions/{name}"
        joined = [one.name for one in session.participants]
        result |= view.body(contents, joined, self._sessions.present(name), size)
        return _report(result, size)

    def _done(self, caller: Caller, name: SessionId, message: str) -> tools.SessionOutcome:
        session = _named(caller, name)[1]
        warned = [*warnings(session, self._sessions.filled(name), caller.ports.now())]
        warned += [MISSING] if self._sessions.is_missing(name) else []
        return {
            "ok": True,
            "message": message,
            **view.head(caller, name, session),
            "warnings": warned,
        }

    def _new_id(self) -> SessionId:
        return SessionId(self._calls.salt()[-4:].hex())


def _report(result: JsonObject, size: int) -> tools.SessionReport:
    return cast("tools.SessionReport", fitted(result, size, view.LISTS, ("pad",)))


async def commit_call(calls: Calls, call: SessionCalled, *texts: Text) -> None:
    """Raises UserMistake if it is refused, and Outage. A call that changes nothing does not enter the log."""
    tried = act(call, calls.replica.state, calls.ports.now())
    changes = tried and isinstance(tried, tuple)
    messages = (await calls.decide(call, *texts))[1] if changes else (tried,)
    for message in messages:
        if isinstance(message, SessionRefused):
            raise UserMistake(str(refusal(message)))


def _meant(caller: Caller, words: str) -> list[tuple[SessionId, Session]]:
    """At least one. Raises UserMistake, the same for a hidden session as for one that does not exist."""
    if re.search("[#/]", words):
        if found := list_item_sessions(item := caller.item(words), caller.state):
            return found
        raise UserMistake(f"{caller.name(item)} has no session: create one first")
    session = SESSIONS.of(caller.state).get(name := SessionId(words.strip().lower()))
    if session is None or session.item.repo not in caller.sees:
        raise UserMistake(
            f"{quoted(words)} is no session that you can see: give its id, or its issue as REPO#12"
        )
    return [(name, session)]


def _named(caller: Caller, words: str) -> tuple[SessionId, Session]:
    return _meant(caller, words)[0]


def _then(caller: Caller, words: str, time: str) -> tuple[SessionId, Session, Instant]:
    """Of the sessions of an issue, the last one that had been opened by then. A time to come means now."""
    found = _meant(caller, words)
    instant = parse_iso_time(time)
    if instant is None:
        raise UserMistake(f"{quoted(time)} is no time: write 2025-11-05T20:00:00Z")
    if then := find_last_opened_session(found, at := min(instant, caller.ports.now())):
        return *then, at
    first = timestamp(min(one.opened for _, one in found))
    raise UserMistake(f"the session was opened at {first}: give a later time")


def _call(caller: Caller, words: str, verb: SessionVerb) -> SessionCalled:
    """Raises UserMistake unless the caller may work on the session's issue."""
    name, session = _named(caller, words)
    return SessionCalled(caller.may_work_on(session.item), verb, name, caller.holder)


async def _erase(
    caller: Caller, call: SessionCalled, what: str, calls: Calls, sessions: Sessions
) -> str:
    """``what``: a key of ``WHOLE``, or the id of a note, which goes from all sessions. Returns a message."""
    contents = await sessions.contents(call.session)
    notes = {one for one in contents.notes if what in ("all", one.id)}
    tasks = {normalize_task_name(one.text) for one in notes if one.kind in TASK_KINDS}
    notes |= {
        one
        for one in contents.notes
        if one.kind in TASK_KINDS and normalize_task_name(one.text) in tasks
    }
    every = dict(list_item_sessions(call.item, caller.state))
    await _check_erasure(caller, call, what, notes, every)
    meant = _with_copies(call.session, every) if what in WHOLE else {*every}
    kept = {one.words.text for name in every.keys() - meant for one in every[name].logged}
    pad = await sessions.erasures(call.session, (), pad=what in WHOLE)
    changed = []
    shared = False
    texts = {
        name: {one.words.text for one in every[name].logged if one.load_note(caller.words) in notes}
        for name in meant
    }
    for name in sorted(meant):
        if erasures := (*await sessions.erasures(name, notes, pad=False), *pad):
            await commit_call(calls, replace(call, session=name, erasures=erasures))
        if gone := texts[name] - kept:
            await _erase_texts(calls, sorted(gone), f"{call.by} erased it in session {name}")
        if (erasures or gone) and name != call.session:
            changed.append(name)
        shared = shared or gone != texts[name]
    await sessions.documents.follow()
    erased = (
        f"{WHOLE.get(what, f'Note {what}')} of session {call.session} is erased.",
        changed and f"So is its copy in {', '.join(changed)}.",
        notes and "If a reply or an approved section on GitHub shows it, remove it there.",
        shared and "Some notes stay, since the original session shares them: erase them there.",
        contents.unheard
        and "Unreachable replicas erase it when they return. Edits that only they have are not erased.",
    )
    return " ".join(str(one) for one in erased if one)


async def _erase_texts(calls: Calls, texts: list[TextId], why: str) -> None:
    """Returns when this replica has erased them."""
    entry = codec.encode(Erased(tuple(texts), why), f"call:{calls.salt().hex()}")
    index = await commit(calls.ports.log, entry)
    await calls.replica.wait_until(lambda: calls.replica.state.applied >= index)


async def _check_erasure(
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
        if any(one.words.start and one.load_note(caller.words) in notes for one in logged):
            raise UserMistake(
                "this note was written on GitHub: delete its comment, or give the comment's address to "
                "`ecos erase`; both erase all notes of that comment"
            )
    if caller.holder != TERMINAL_HOLDER and (
        what in WHOLE or {one.by for one in notes} != {str(call.by)}
    ):
        roles = await caller.access.roles(caller.grant, [call.item.repo])
        if not roles[call.item.repo].is_at_least(Permission.MAINTAIN):
            raise UserMistake(
                "to erase what others wrote, you need maintain rights or the terminal"
            )


def _with_copies(name: SessionId, every: dict[SessionId, Session]) -> set[SessionId]:
    copies = (other for other, one in every.items() if one.source and one.source.session == name)
    return ({name} & every.keys()).union(*(_with_copies(one, every) for one in copies))
