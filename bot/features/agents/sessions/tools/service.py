"""The handlers of the tools for sessions. A caller's rights in a session are its rights on the session's issue."""

import asyncio
import re
from copy import replace
from typing import cast

from bot.api.arguments import JsonObject, validate_text
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.api.result_truncation import truncate_result
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Instant, Permission, TextId
from bot.config.values import quote_for_error
from bot.features.agents.sessions.inbounds import SessionCalled, SessionVerb
from bot.features.agents.sessions.messages import SessionRefused
from bot.features.agents.sessions.rules import evaluate_session_call
from bot.features.agents.sessions.texts import render_refusal
from bot.features.agents.sessions.tools import arguments as tools
from bot.features.agents.sessions.tools import view
from bot.features.agents.sessions.yjs.service import SessionService
from bot.features.agents.sessions.yjs.warnings import (
    DOCUMENT_MISSING_MESSAGE,
    SESSION_CLOSED_MESSAGE,
    list_limit_warnings,
)
from bot.messaging.events.formats import format_timestamp
from bot.messaging.group import ReplicaGroup, append_with_retry
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record import codec
from bot.record.payload import TextsErased
from bot.record.session import TASK_KINDS, Note, NoteConsistencyStrategy, NoteKind, SessionId
from bot.record.text import Span, Text
from bot.state.feature_tables.claims import TERMINAL_HOLDER
from bot.state.feature_tables.sessions import (
    SESSIONS,
    LoggedNote,
    RestoreSource,
    SessionRecord,
    find_last_opened_session,
    list_item_sessions,
    normalize_task_name,
    parse_iso_time,
)
from bot.state.reachability import find_unreachable_repos

MAX_LISTED_SESSIONS = 200
BULK_ERASURE_TARGETS = {"all": "Everything", "pad": "The pad"}
"""The words that erase more than a single note, each with its name in the resulting message."""


class SessionTools:
    """Handles the calls of the ``session.*`` tools."""

    def __init__(self, calls: Calls, sessions: SessionService, group: ReplicaGroup) -> None:
        self._calls = calls
        self._sessions = sessions
        self._group = group

    async def create(self, caller: Caller, request: tools.SessionCreate) -> tools.SessionReport:
        """Open a session for an issue, or join its open one, and return the session's contents."""
        item = caller.resolve_workable_item(request.item)
        new_id = self._generate_session_id()
        replica_count = 1 + len(self._sessions.list_replica_standings(new_id))
        too_few = f"{request.replicas} replicas were asked for, and this ecos has {replica_count}"
        has_open_session = any(existing.closed is None for _, existing in list_item_sessions(item, caller.state))
        if request.replicas > replica_count and not has_open_session:
            raise UserMistake(f"{too_few}: leave the number out, or start a group with `ecos orchestrate`")
        strategy = NoteConsistencyStrategy(request.sync_strategy or NoteConsistencyStrategy.EVENTUAL)
        await commit_session_call(
            self._calls,
            SessionCalled(
                item=item,
                verb=SessionVerb.OPEN,
                session=new_id,
                by=caller.holder,
                strategy=strategy,
                replicas=request.replicas,
            ),
        )
        session_id, session = _resolve_session(caller, request.item)
        message = f"Session {session_id} is open for {caller.format_item_name(item)}."
        if session_id != new_id:
            message = f"{caller.format_item_name(item)} has the open session {session_id} already; you joined it."
            if request.sync_strategy and session.strategy is not strategy:
                message += f" It stays {session.strategy}: close it to create another."
        if request.replicas > replica_count:
            message += f" {too_few}: `ecos orchestrate` starts a group."
        self._sessions.mark_present(session_id, str(caller.holder))
        return await self._build_report(caller, session_id, {"message": message})

    async def join(self, caller: Caller, request: tools.SessionJoin) -> tools.SessionReport:
        await commit_session_call(self._calls, call := _build_session_call(caller, request.session, SessionVerb.JOIN))
        self._sessions.mark_present(call.session, str(caller.holder))
        message = f"You joined session {call.session} of {caller.format_item_name(call.item)}."
        return await self._build_report(caller, call.session, {"message": message}, request.size)

    async def add_note(self, caller: Caller, request: tools.SessionNote) -> tools.SessionNoted:
        """Write a note: through the log in a strong session, and otherwise into this replica's Yjs document."""
        session_id, session = await self._resolve_with_catch_up(caller, request.session)
        call = _build_session_call(caller, session_id, SessionVerb.NOTE)
        author = str(caller.holder)
        kind = NoteKind(request.kind)
        words = validate_text("note", request.text)
        if session.closed is not None:
            raise UserMistake(SESSION_CLOSED_MESSAGE)
        task_note = (
            view.describe_previous_task_status(words, await self._sessions.read_local_notes(session_id))
            if kind in TASK_KINDS
            else ""
        )
        if session.strategy is NoteConsistencyStrategy.STRONG:
            text = self._calls.build_text(words, session.item)
            span = Span(text.id, 0, len(words))
            await commit_session_call(self._calls, replace(call, note_kind=kind, words=span), text)
            note = LoggedNote(author, caller.ports.now(), kind, span).load_note(lambda _: words)
            assert note is not None
        else:
            note = await self._sessions.add_note(session_id, author, kind, words)
        self._sessions.mark_present(session_id, author)
        message = f"Noted as {note.id} in session {session_id} of {caller.format_item_name(session.item)}.{task_note}"
        return {**self._build_outcome(caller, session_id, message), "id": note.id}

    async def show(self, caller: Caller, request: tools.SessionShow) -> tools.SessionReport:
        """Return the contents of a session as they are now, or as they were at the requested time."""
        session_id, session = await self._resolve_with_catch_up(caller, request.session)
        if request.timestamp is None:
            message = f"Session {session_id} of {caller.format_item_name(session.item)}."
            return await self._build_report(caller, session_id, {"message": message}, request.size)
        session_id, session, as_of = _resolve_session_at_time(caller, request.session, request.timestamp)
        past_contents = await self._sessions.read_contents(session_id, as_of)
        current_contents = await self._sessions.read_contents(session_id)
        participant_names = [participant.name for participant in session.participants if participant.since <= as_of]
        message = f"Session {session_id} of {caller.format_item_name(session.item)} as of {format_timestamp(as_of)}."
        past = {
            "as_of": format_timestamp(as_of),
            "since": view.describe_changes_since(session, as_of, past_contents, current_contents),
        }
        body = view.format_session_contents(past_contents, participant_names, set(), request.size)
        return _fit_report({**self._build_outcome(caller, session_id, message), **past, **body}, request.size)

    async def list_sessions(self, caller: Caller, request: tools.SessionList) -> tools.SessionRows:
        """List the sessions that the caller may see: open before closed, and then the newest first."""
        item = caller.resolve_item(request.item) if request.item else None
        visible_sessions = sorted(
            (session.closed is not None, -session.index, session_id, session)
            for session_id, session in SESSIONS.of(caller.state).items()
            if session.item.repo in caller.sees and item in (None, session.item)
        )
        rows: list[tools.SessionRow] = [
            {
                **view.format_session_head(caller, session_id, session),
                "participants": [participant.name for participant in session.participants],
            }
            for *_, session_id, session in visible_sessions[:MAX_LISTED_SESSIONS]
        ]
        more = (
            f"; the first {MAX_LISTED_SESSIONS} are listed, so name an issue"
            if visible_sessions[MAX_LISTED_SESSIONS:]
            else ""
        )
        return {"ok": True, "message": f"Sessions: {len(visible_sessions)}{more}.", "sessions": rows}

    async def restore(self, caller: Caller, request: tools.SessionRestore) -> tools.SessionReport:
        """Copy a session as it was at the requested time into a new session, and return the contents of the copy."""
        (session_id, session, as_of) = _resolve_session_at_time(caller, request.session, request.timestamp)
        new_id = self._generate_session_id()
        call = replace(
            _build_session_call(caller, session_id, SessionVerb.OPEN),
            session=new_id,
            source=RestoreSource(session_id, as_of),
        )
        past_contents = await self._sessions.read_contents(session_id, as_of)
        current_contents = await self._sessions.read_contents(session_id)

        async def copy() -> None:
            await commit_session_call(self._calls, replace(call, replicas=session.replicas))
            await self._sessions.copy_edits(session_id, as_of, new_id)

        await asyncio.shield(copy())  # if the caller leaves, the new session must not stay empty
        message = f"Session {new_id} is a copy of {session_id} as of {format_timestamp(as_of)}."
        if session.closed is None:
            message += f" {session_id} stays open; {caller.format_item_name(session.item)} now means {new_id}."
        if past_contents.unheard:
            message += " Some replicas did not answer, so notes may be missing."
        extra_fields = {
            "message": message,
            "since": view.describe_changes_since(session, as_of, past_contents, current_contents),
        }
        return await self._build_report(caller, new_id, extra_fields)

    async def erase(self, caller: Caller, request: tools.SessionErase) -> tools.SessionOutcome:
        """Erase one note, the pad, or everything in a session."""
        if caller.grant == OPERATOR_GRANT:  # `ecos erase` also erases what is out of reach
            repos = caller.sees | find_unreachable_repos(caller.state)
            caller = replace(caller, sees=repos, works=repos)
        call = _build_session_call(caller, request.session, SessionVerb.ERASE)
        target = request.note.strip().lower()
        message = await _erase_from_sessions(caller, call, target, self._calls, self._sessions)
        return self._build_outcome(caller, call.session, message)

    async def close(self, caller: Caller, request: tools.SessionClose) -> tools.SessionOutcome:
        await commit_session_call(self._calls, call := _build_session_call(caller, request.session, SessionVerb.CLOSE))
        notes = (await self._sessions.read_contents(call.session)).notes
        result = "It has no findings or decisions to propose."
        if any(note.kind in (NoteKind.FINDING, NoteKind.DECISION) for note in notes):
            result = f"Its findings and decisions will be proposed in {caller.format_item_name(call.item)}."
        other_id, session = _resolve_session(caller, str(caller.format_item_name(call.item)))
        if session.closed is None:
            result += f" {caller.format_item_name(call.item)} now means {other_id}, which is still open."
        return self._build_outcome(caller, call.session, f"Session {call.session} is closed. {result}")

    async def _resolve_with_catch_up(self, caller: Caller, reference: str) -> tuple[SessionId, SessionRecord]:
        """Resolve a reference to a session, first catching up with the group unless it is a known eventual session.

        This is for the tools that a replica also answers while it is cut off. All but eventual sessions need
        the group.
        """
        try:
            if (resolved := _resolve_session(caller, reference))[1].strategy is NoteConsistencyStrategy.EVENTUAL:
                return resolved
        except UserMistake:
            pass  # it may be new
        await self._group.catch_up()
        return _resolve_session(caller, reference)

    async def _build_report(
        self, caller: Caller, session_id: SessionId, extra_fields: JsonObject, size: int = tools.DEFAULT_REPORT_SIZE
    ) -> tools.SessionReport:
        """Build the report with a session's current contents and ``extra_fields``, cut to ``size`` characters."""
        contents = await self._sessions.read_contents(session_id)
        session = _resolve_session(caller, session_id)[1]
        result = {**self._build_outcome(caller, session_id, ""), **extra_fields}
        result["sync"] = view.describe_sync_status(session_id, session, self._sessions)
        if session.strategy is NoteConsistencyStrategy.EVENTUAL:
            result["path"] = f"/sessions/{session_id}"
        participant_names = [participant.name for participant in session.participants]
        result |= view.format_session_contents(
            contents, participant_names, self._sessions.list_present_participants(session_id), size
        )
        return _fit_report(result, size)

    def _build_outcome(self, caller: Caller, session_id: SessionId, message: str) -> tools.SessionOutcome:
        """Build the result of a successful call, with ``message``, the session's basic fields and its warnings."""
        session = _resolve_session(caller, session_id)[1]
        all_warnings = [
            *list_limit_warnings(session, self._sessions.get_used_size_share(session_id), caller.ports.now())
        ]
        all_warnings += [DOCUMENT_MISSING_MESSAGE] if self._sessions.is_document_missing(session_id) else []
        return {
            "ok": True,
            "message": message,
            **view.format_session_head(caller, session_id, session),
            "warnings": all_warnings,
        }

    def _generate_session_id(self) -> SessionId:
        return SessionId(self._calls.salt()[-4:].hex())


def _fit_report(result: JsonObject, size: int) -> tools.SessionReport:
    """Shorten the lists and the pad of a report so that it fits into ``size`` characters."""
    return cast("tools.SessionReport", truncate_result(result, size, view.REPORT_LIST_FIELDS, ("pad",)))


async def commit_session_call(calls: Calls, call: SessionCalled, *texts: Text) -> None:
    """Put a call on a session into the log, and wait for its decision.

    A call that changes nothing does not enter the log. Raises UserMistake if the call is refused, and Outage.
    """
    dry_run = evaluate_session_call(call, calls.replica.state, calls.ports.now())
    has_effect = dry_run and isinstance(dry_run, tuple)
    messages = (await calls.submit_and_await_decision(call, *texts))[1] if has_effect else (dry_run,)
    for message in messages:
        if isinstance(message, SessionRefused):
            raise UserMistake(str(render_refusal(message)))


def _find_referenced_sessions(caller: Caller, reference: str) -> list[tuple[SessionId, SessionRecord]]:
    """Return the session with the id ``reference``, or all sessions of the issue that it names. There is at least one.

    Raises UserMistake, which is the same for a hidden session as for one that does not exist.
    """
    if re.search("[#/]", reference):
        if item_sessions := list_item_sessions(item := caller.resolve_item(reference), caller.state):
            return item_sessions
        raise UserMistake(f"{caller.format_item_name(item)} has no session: create one first")
    session = SESSIONS.of(caller.state).get(session_id := SessionId(reference.strip().lower()))
    if session is None or session.item.repo not in caller.sees:
        raise UserMistake(
            f"{quote_for_error(reference)} is no session that you can see: give its id, or its issue as REPO#12"
        )
    return [(session_id, session)]


def _resolve_session(caller: Caller, reference: str) -> tuple[SessionId, SessionRecord]:
    """Return the session with the id ``reference``, or the current session of the issue that it names."""
    return _find_referenced_sessions(caller, reference)[0]


def _resolve_session_at_time(caller: Caller, reference: str, time: str) -> tuple[SessionId, SessionRecord, Instant]:
    """Return the session that ``reference`` meant at ``time``, with its id and the parsed time.

    Of the sessions of an issue, that is the last one that had been opened by then. A time in the future means
    now.
    """
    candidates = _find_referenced_sessions(caller, reference)
    instant = parse_iso_time(time)
    if instant is None:
        raise UserMistake(f"{quote_for_error(time)} is no time: write 2025-11-05T20:00:00Z")
    if session_at_time := find_last_opened_session(candidates, as_of := min(instant, caller.ports.now())):
        return *session_at_time, as_of
    first_opened = format_timestamp(min(session.opened for _, session in candidates))
    raise UserMistake(f"the session was opened at {first_opened}: give a later time")


def _build_session_call(caller: Caller, reference: str, verb: SessionVerb) -> SessionCalled:
    """Build a call of ``verb`` on the referenced session. Raises UserMistake unless the caller may work on
    its issue.
    """
    session_id, session = _resolve_session(caller, reference)
    return SessionCalled(caller.require_workable(session.item), verb, session_id, caller.holder)


async def _erase_from_sessions(
    caller: Caller, call: SessionCalled, target: str, calls: Calls, sessions: SessionService
) -> str:
    """Erase ``target`` from a session and its copies, and return a message that says what was done.

    ``target`` is a key of ``BULK_ERASURE_TARGETS``, or the id of a note. A note is erased from all sessions
    of the issue.
    """
    contents = await sessions.read_contents(call.session)
    notes = {note for note in contents.notes if target in ("all", note.id)}
    tasks = {normalize_task_name(note.text) for note in notes if note.kind in TASK_KINDS}
    notes |= {note for note in contents.notes if note.kind in TASK_KINDS and normalize_task_name(note.text) in tasks}
    item_sessions = dict(list_item_sessions(call.item, caller.state))
    await _validate_erasure(caller, call, target, notes, item_sessions)
    affected_ids = (
        _collect_session_and_copies(call.session, item_sessions) if target in BULK_ERASURE_TARGETS else {*item_sessions}
    )
    kept_texts = {
        logged_note.words.text
        for session_id in item_sessions.keys() - affected_ids
        for logged_note in item_sessions[session_id].logged
    }
    pad_erasures = await sessions.build_erasures(call.session, (), pad=target in BULK_ERASURE_TARGETS)
    changed_copies = []
    has_shared_notes = False
    texts = {
        session_id: {
            logged_note.words.text
            for logged_note in item_sessions[session_id].logged
            if logged_note.load_note(caller.get_stored_text) in notes
        }
        for session_id in affected_ids
    }
    for session_id in sorted(affected_ids):
        if erasures := (*await sessions.build_erasures(session_id, notes, pad=False), *pad_erasures):
            await commit_session_call(calls, replace(call, session=session_id, erasures=erasures))
        if erasable_texts := texts[session_id] - kept_texts:
            await _erase_texts(calls, sorted(erasable_texts), f"{call.by} erased it in session {session_id}")
        if (erasures or erasable_texts) and session_id != call.session:
            changed_copies.append(session_id)
        has_shared_notes = has_shared_notes or erasable_texts != texts[session_id]
    await sessions.documents.sync_with_log()
    sentences = (
        f"{BULK_ERASURE_TARGETS.get(target, f'Note {target}')} of session {call.session} is erased.",
        changed_copies and f"So is its copy in {', '.join(changed_copies)}.",
        notes and "If a reply or an approved section on GitHub shows it, remove it there.",
        has_shared_notes and "Some notes stay, since the original session shares them: erase them there.",
        contents.unheard
        and "Unreachable replicas erase it when they return. Edits that only they have are not erased.",
    )
    return " ".join(str(sentence) for sentence in sentences if sentence)


async def _erase_texts(calls: Calls, texts: list[TextId], reason: str) -> None:
    """Log the erasure of ``texts``, and return when this replica has erased them."""
    entry = codec.encode_as_proposal(TextsErased(tuple(texts), reason), f"call:{calls.salt().hex()}")
    index = await append_with_retry(calls.ports.log, entry)
    await calls.replica.wait_until(lambda: calls.replica.state.applied_index >= index)


async def _validate_erasure(
    caller: Caller, call: SessionCalled, target: str, notes: set[Note], item_sessions: dict[SessionId, SessionRecord]
) -> None:
    """Raise UserMistake if ``target`` does not exist, was written in a comment, or is not the caller's to erase.

    A note from a comment cannot be erased here, since a comment may contain several notes, and the ledger may
    have several versions of it.
    """
    if target not in BULK_ERASURE_TARGETS:
        if not notes:
            raise UserMistake(f"session {call.session} has no note {quote_for_error(target)}: give a note's id")
        logged = (logged_note for session in item_sessions.values() for logged_note in session.logged)
        if any(
            logged_note.words.start and logged_note.load_note(caller.get_stored_text) in notes for logged_note in logged
        ):
            raise UserMistake(
                "this note was written on GitHub: delete its comment, or give the comment's address to "
                "`ecos erase`; both erase all notes of that comment"
            )
    if caller.holder != TERMINAL_HOLDER and (
        target in BULK_ERASURE_TARGETS or {note.by for note in notes} != {str(call.by)}
    ):
        roles = await caller.access.fetch_agent_roles(caller.grant, [call.item.repo])
        if not roles[call.item.repo].is_at_least(Permission.MAINTAIN):
            raise UserMistake("to erase what others wrote, you need maintain access or the terminal")


def _collect_session_and_copies(session_id: SessionId, item_sessions: dict[SessionId, SessionRecord]) -> set[SessionId]:
    """Return the id of a session together with the ids of all its copies, including the copies of copies."""
    copies = (
        other_id
        for other_id, session in item_sessions.items()
        if session.source and session.source.session == session_id
    )
    return ({session_id} & item_sessions.keys()).union(
        *(_collect_session_and_copies(copy_id, item_sessions) for copy_id in copies)
    )
