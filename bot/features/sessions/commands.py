"""What `/ecos session` does."""

from hashlib import sha256

from bot.commands.arguments import Slot
from bot.features.sessions.acts import act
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
from bot.features.sessions.syntax import ASKING, CREATE, NOTING, Session
from bot.frozen import replace
from bot.orchestrator.inputs.command_answer import (
    Answer,
    CommandHandler,
    Speaker,
    holder_of,
    item_meant,
    other_repository,
    right_in,
)
from bot.orchestrator.inputs.situation import Situation
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.session import NoteKind, SessionId, Strategy
from bot.record.text import Span
from bot.state.feature_tables.claims import Holder
from bot.state.feature_tables.sessions import (
    MOST_REPLICAS,
    SESSIONS,
    instant_in,
    last_opened,
    sessions_at,
)
from bot.vocabulary import IssueId, Permission


def _answer(said: Session, speaker: Speaker, situation: Situation) -> Answer:
    if speaker.origin is None:  # `ecos session` calls the tools
        return Answer(MistakeNoted(MistakeKind.NO_THREAD, command="session"))
    item = item_meant(said.issue, Slot.ISSUE, said, speaker, situation)
    if isinstance(item, MistakeNoted):
        return Answer(item)
    needed = Permission.READ if said.verb in ASKING else Permission.TRIAGE
    if not right_in(item.repo, speaker, situation).covers(needed):
        return Answer(
            MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, "session", needed.name.lower())
        )
    if said.verb == "list":
        return Answer(SessionsListed(item if said.issue else None))
    if said.verb == CREATE:
        return _create(said, item, holder_of(speaker, situation.known), situation)
    known = (name for name, _ in sessions_at(item, situation.known) if said.id in (None, name))
    if (name := next(known, None)) is None:
        return Answer(SessionRefused(item, Reason.NO_SESSION))
    if said.verb in ASKING:
        return Answer(_shown(said, item, name, situation))
    return _change(said, name, speaker, situation)


def _create(said: Session, item: IssueId, by: Holder, situation: Situation) -> Answer:
    strategy, replicas = (said.sync_strategy or Strategy.EVENTUAL).lower(), said.replicas or "1"
    if strategy not in {*Strategy}:
        return Answer(SessionRefused(item, Reason.BAD_STRATEGY))
    if not (replicas.isdecimal() and 1 <= int(replicas) <= MOST_REPLICAS):
        return Answer(SessionRefused(item, Reason.BAD_REPLICAS))
    known = sessions_at(item, situation.known)
    seed = f"{situation.cause}/{item.repo}/{item.number}/{len(known)}"
    name = SessionId(sha256(seed.encode()).hexdigest()[:8])
    call = SessionCalled(item, SessionVerb.OPEN, name, by, Strategy(strategy), int(replicas))
    if known and known[0][1].closed is None:
        return _done(call, SessionReply(item, known[0][0], News.EXISTS), situation)
    return _done(call, SessionReply(item, name, News.OPENED), situation)


def _shown(said: Session, item: IssueId, name: SessionId, situation: Situation) -> Message:
    """A time without a zone is UTC. Without an id, it means the newest session that existed then."""
    if said.timestamp is None:
        return SessionShown(item, name)
    until = instant_in(said.timestamp)
    meant = (one for one in sessions_at(item, situation.known) if said.id in (None, one[0]))
    if until is not None and until <= situation.now and (then := last_opened(meant, until)):
        return SessionShown(item, then[0], until)
    return SessionRefused(item, Reason.BAD_TIME)


def _change(said: Session, name: SessionId, speaker: Speaker, situation: Situation) -> Answer:
    session = SESSIONS.of(situation.known)[name]
    item, verb = session.item, SessionVerb.NOTE if said.verb in NOTING else SessionVerb(said.verb)
    call = SessionCalled(item, verb, name, holder_of(speaker, situation.known))
    if verb is SessionVerb.JOIN:
        return _done(call, SessionShown(item, name), situation)
    if verb is SessionVerb.CLOSE:
        return _done(call, SessionReply(item, name, News.CLOSED), situation)
    words = Span(speaker.text, said.text.start, said.text.end) if said.text else None
    warns = nearly_full(session) or ends_soon(session, situation.now)
    told = SessionReply(item, name, News.NOTED) if warns else None
    return _done(replace(call, note_kind=NoteKind(said.verb), words=words), told, situation)


def _done(call: SessionCalled, told: Message | None, situation: Situation) -> Answer:
    done = act(call, situation.known, situation.now)
    return Answer(done) if isinstance(done, SessionRefused) else Answer(told, done)


MEANING = CommandHandler(
    Session,
    _answer,
    elsewhere=lambda said, where, state: other_repository(said.issue, where, state),
    in_order=True,
)
