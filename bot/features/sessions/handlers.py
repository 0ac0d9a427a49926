"""What `/ecos session` does."""

from hashlib import sha256

from bot.commands.arguments import ArgumentSlot
from bot.features.sessions.commands import ASKING, CREATE, NOTING, Session
from bot.features.sessions.inbounds import SessionCalled, SessionVerb
from bot.features.sessions.limits import ends_soon, nearly_full
from bot.features.sessions.messages import (
    News,
    Reason,
    SessionRefused,
    SessionReply,
    SessionShown,
    SessionsListed,
)
from bot.features.sessions.rules import act
from bot.frozen import replace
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
from bot.record.session import NoteKind, SessionId, Strategy
from bot.record.text import Span
from bot.state.feature_tables.claims import Holder
from bot.state.feature_tables.sessions import (
    MAX_SESSION_REPLICAS,
    SESSIONS,
    find_last_opened_session,
    list_item_sessions,
    parse_iso_time,
)
from bot.vocabulary import IssueId, Permission


def _answer(command: Session, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if speaker.origin is None:  # `ecos session` calls the tools
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="session"))
    item = resolve_command_item(command.issue, ArgumentSlot.ISSUE, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    needed = Permission.READ if command.verb in ASKING else Permission.TRIAGE
    if not get_speaker_right(item.repo, speaker, situation).is_at_least(needed):
        return CommandAnswer(
            MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, "session", needed.name.lower())
        )
    if command.verb == "list":
        return CommandAnswer(SessionsListed(item if command.issue else None))
    if command.verb == CREATE:
        return _create(command, item, build_claim_holder(speaker, situation.known), situation)
    known = (
        name for name, _ in list_item_sessions(item, situation.known) if command.id in (None, name)
    )
    if (name := next(known, None)) is None:
        return CommandAnswer(SessionRefused(item, Reason.NO_SESSION))
    if command.verb in ASKING:
        return CommandAnswer(_shown(command, item, name, situation))
    return _change(command, name, speaker, situation)


def _create(command: Session, item: IssueId, by: Holder, situation: Situation) -> CommandAnswer:
    strategy = (command.sync_strategy or Strategy.EVENTUAL).lower()
    replicas = command.replicas or "1"
    if strategy not in {*Strategy}:
        return CommandAnswer(SessionRefused(item, Reason.BAD_STRATEGY))
    if not (replicas.isdecimal() and 1 <= int(replicas) <= MAX_SESSION_REPLICAS):
        return CommandAnswer(SessionRefused(item, Reason.BAD_REPLICAS))
    known = list_item_sessions(item, situation.known)
    seed = f"{situation.cause}/{item.repo}/{item.number}/{len(known)}"
    name = SessionId(sha256(seed.encode()).hexdigest()[:8])
    call = SessionCalled(
        item=item,
        verb=SessionVerb.OPEN,
        session=name,
        by=by,
        strategy=Strategy(strategy),
        replicas=int(replicas),
    )
    if known and known[0][1].closed is None:
        return _done(call, SessionReply(item, known[0][0], News.EXISTS), situation)
    return _done(call, SessionReply(item, name, News.OPENED), situation)


def _shown(command: Session, item: IssueId, name: SessionId, situation: Situation) -> Message:
    """A time without a zone is UTC. Without an id, it means the newest session that existed then."""
    if command.timestamp is None:
        return SessionShown(item, name)
    until = parse_iso_time(command.timestamp)
    meant = (
        one for one in list_item_sessions(item, situation.known) if command.id in (None, one[0])
    )
    if (
        until is not None
        and until <= situation.now
        and (then := find_last_opened_session(meant, until))
    ):
        return SessionShown(item, then[0], until)
    return SessionRefused(item, Reason.BAD_TIME)


def _change(
    command: Session, name: SessionId, speaker: Speaker, situation: Situation
) -> CommandAnswer:
    session = SESSIONS.of(situation.known)[name]
    item = session.item
    verb = SessionVerb.NOTE if command.verb in NOTING else SessionVerb(command.verb)
    call = SessionCalled(item, verb, name, build_claim_holder(speaker, situation.known))
    if verb is SessionVerb.JOIN:
        return _done(call, SessionShown(item, name), situation)
    if verb is SessionVerb.CLOSE:
        return _done(call, SessionReply(item, name, News.CLOSED), situation)
    words = Span(speaker.text, command.text.start, command.text.end) if command.text else None
    warns = nearly_full(session) or ends_soon(session, situation.now)
    message = SessionReply(item, name, News.NOTED) if warns else None
    return _done(replace(call, note_kind=NoteKind(command.verb), words=words), message, situation)


def _done(call: SessionCalled, message: Message | None, situation: Situation) -> CommandAnswer:
    done = act(call, situation.known, situation.now)
    return CommandAnswer(done) if isinstance(done, SessionRefused) else CommandAnswer(message, done)


MEANING = CommandHandler(
    Session,
    _answer,
    elsewhere=lambda command, where, state: find_other_repository(command.issue, where, state),
    in_order=True,
)
