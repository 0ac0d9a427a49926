"""Carries out the command `/ecos session`."""

from hashlib import sha256

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Permission
from bot.commands.arguments import ArgumentSlot
from bot.features.agents.sessions.commands import CREATE_VERB, NOTE_VERBS, READ_ONLY_VERBS, Session
from bot.features.agents.sessions.inbounds import SessionCalled, SessionVerb
from bot.features.agents.sessions.limits import find_nearly_reached_limits, is_ending_soon
from bot.features.agents.sessions.messages import (
    SessionRefusalReason,
    SessionRefused,
    SessionReply,
    SessionReplyKind,
    SessionShown,
    SessionsListed,
)
from bot.features.agents.sessions.rules import evaluate_session_call
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    Speaker,
    build_claim_holder,
    find_other_repository,
    get_speaker_right,
    resolve_command_item,
)
from bot.orchestrator.inputs.situation import Situation
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.session import NoteConsistencyStrategy, NoteKind, SessionId
from bot.record.text import Span
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.sessions import (
    MAX_SESSION_REPLICAS,
    SESSIONS,
    find_last_opened_session,
    list_item_sessions,
    parse_iso_time,
)


def _handle_session_command(command: Session, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Check the speaker's right on the issue, and carry out the verb of `/ecos session`."""
    if speaker.origin is None:  # `ecos session` calls the tools
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="session"))
    item = resolve_command_item(command.issue, ArgumentSlot.ISSUE, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    permission = Permission.READ if command.verb in READ_ONLY_VERBS else Permission.TRIAGE
    if not get_speaker_right(item.repo, speaker, situation).is_at_least(permission):
        return CommandAnswer(MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, "session", permission.name.lower()))
    if command.verb == "list":
        return CommandAnswer(SessionsListed(item if command.issue else None))
    if command.verb == CREATE_VERB:
        return _create_session(command, item, build_claim_holder(speaker, situation.known), situation)
    matching_ids = (
        session_id for session_id, _ in list_item_sessions(item, situation.known) if command.id in (None, session_id)
    )
    if (session_id := next(matching_ids, None)) is None:
        return CommandAnswer(SessionRefused(item, SessionRefusalReason.NO_SESSION))
    if command.verb in READ_ONLY_VERBS:
        return CommandAnswer(_build_show_message(command, item, session_id, situation))
    return _change_session(command, session_id, speaker, situation)


def _create_session(command: Session, item: IssueId, holder: ClaimHolder, situation: Situation) -> CommandAnswer:
    """Open a session for ``item`` with the command's options, or join the one that is open already."""
    strategy = (command.sync_strategy or NoteConsistencyStrategy.EVENTUAL).lower()
    replicas = command.replicas or "1"
    if strategy not in {*NoteConsistencyStrategy}:
        return CommandAnswer(SessionRefused(item, SessionRefusalReason.BAD_STRATEGY))
    if not (replicas.isdecimal() and 1 <= int(replicas) <= MAX_SESSION_REPLICAS):
        return CommandAnswer(SessionRefused(item, SessionRefusalReason.BAD_REPLICAS))
    existing = list_item_sessions(item, situation.known)
    seed = f"{situation.cause}/{item.repo}/{item.number}/{len(existing)}"
    session_id = SessionId(sha256(seed.encode()).hexdigest()[:8])
    call = SessionCalled(
        item=item,
        verb=SessionVerb.OPEN,
        session=session_id,
        by=holder,
        strategy=NoteConsistencyStrategy(strategy),
        replicas=int(replicas),
    )
    if existing and existing[0][1].closed is None:
        return _apply_call(call, SessionReply(item, existing[0][0], SessionReplyKind.EXISTS), situation)
    return _apply_call(call, SessionReply(item, session_id, SessionReplyKind.OPENED), situation)


def _build_show_message(command: Session, item: IssueId, session_id: SessionId, situation: Situation) -> Message:
    """Return the message that shows a session as it is now or as it was at the command's timestamp, or a refusal.

    A timestamp without a zone is UTC. With a timestamp and no id, the command means the newest session that
    existed then.
    """
    if command.timestamp is None:
        return SessionShown(item, session_id)
    until = parse_iso_time(command.timestamp)
    candidates = (
        candidate for candidate in list_item_sessions(item, situation.known) if command.id in (None, candidate[0])
    )
    if (
        until is not None
        and until <= situation.now
        and (session_at_time := find_last_opened_session(candidates, until))
    ):
        return SessionShown(item, session_at_time[0], until)
    return SessionRefused(item, SessionRefusalReason.BAD_TIME)


def _change_session(command: Session, session_id: SessionId, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Join a session, close it, or write a note in it. A note gets a reply only if the session is near a limit."""
    session = SESSIONS.of(situation.known)[session_id]
    item = session.item
    verb = SessionVerb.NOTE if command.verb in NOTE_VERBS else SessionVerb(command.verb)
    call = SessionCalled(item, verb, session_id, build_claim_holder(speaker, situation.known))
    if verb is SessionVerb.JOIN:
        return _apply_call(call, SessionShown(item, session_id), situation)
    if verb is SessionVerb.CLOSE:
        return _apply_call(call, SessionReply(item, session_id, SessionReplyKind.CLOSED), situation)
    words = Span(speaker.text, command.text.start, command.text.end) if command.text else None
    needs_warning = find_nearly_reached_limits(session) or is_ending_soon(session, situation.now)
    message = SessionReply(item, session_id, SessionReplyKind.NOTED) if needs_warning else None
    return _apply_call(replace(call, note_kind=NoteKind(command.verb), words=words), message, situation)


def _apply_call(call: SessionCalled, message: Message | None, situation: Situation) -> CommandAnswer:
    """Return the answer with ``message`` and the facts that follow from ``call``, or with its refusal."""
    outcome = evaluate_session_call(call, situation.known, situation.now)
    return CommandAnswer(outcome) if isinstance(outcome, SessionRefused) else CommandAnswer(message, outcome)


COMMAND_HANDLER = CommandHandler(
    Session,
    _handle_session_command,
    elsewhere=lambda command, where, state: find_other_repository(command.issue, where, state),
    in_sequence=True,
)
