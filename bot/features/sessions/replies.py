"""The replies in threads. Notes and names are shown as code, so that they mention nobody and link nothing."""

from collections.abc import Iterator, Sequence

from bot.features.sessions.limits import ends_soon, nearly_full
from bot.features.sessions.messages import (
    News,
    Reason,
    SessionEnding,
    SessionRefused,
    SessionReply,
    SessionShown,
    SessionsListed,
)
from bot.features.sessions.texts import TEXTS, refusal
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.wording import format_day, format_minute, take_rows_that_fit
from bot.record.session import Note, NoteKind, SessionId, Strategy
from bot.state.feature_tables.sessions import (
    LIMIT_WARNING_FRACTION,
    MAX_SESSIONS_PER_ISSUE,
    SESSIONS,
    Session,
    SessionContents,
    build_task_board,
    list_item_sessions,
    load_logged_notes,
)
from bot.text.escape import quoted
from bot.text.templates import Markdown
from bot.vocabulary import FOREVER, IssueId

ROWS = 20
SHARE = 8_000
WIDTH = 1_000
"""At most: rows and code points of a list, and code points of a note or the pad."""


def _refused(message: SessionRefused, audience: Audience) -> str:
    audience.named.add(message.item.repo)
    if message.reason not in (Reason.NO_SESSION, Reason.CLOSED):
        return refusal(message, audience.language)
    closed = message.reason is Reason.CLOSED
    option = _option(message.item, audience)
    return TEXTS[audience.language].how_to_create(closed=closed, option=option)


def _option(item: IssueId, audience: Audience) -> str:
    """The option that makes a command work in any thread."""
    return f"--issue {audience.render_short_name(item)}"


def _session(message: SessionReply | SessionShown, audience: Audience) -> Session | None:
    """``None`` if it was deleted since the decision, or moved to where other people may read it."""
    session = SESSIONS.of(audience.state).get(message.session)
    return session if session and session.item == message.item else None


def _head(name: SessionId, session: Session, audience: Audience) -> Markdown:
    return TEXTS[audience.language].head(
        session=name,
        name=audience.render_item_link(session.item) + audience.render_title(session.item),
        strategy=session.strategy.value,
        closed=session.closed is not None,
        ends=format_day(session.ends_at),
    )


def _warnings(
    name: SessionId, session: Session, audience: Audience, filled: float = 0.0
) -> Iterator[str]:
    say = TEXTS[audience.language]
    for what, percent in nearly_full(session, filled).items():
        yield say.nearly_full(what=what, percent=percent)
    if ends_soon(session, audience.now or audience.state.recorded_at):
        yield say.ending(session=name, ends=format_day(session.ends_at))


def _render(message: SessionReply, audience: Audience) -> str:
    session = _session(message, audience)
    say = TEXTS[audience.language]
    if session is None:
        return say.gone()
    parts = [
        _head(message.session, session, audience),
        say.told(news=message.news.value, option=_option(message.item, audience)),
        *_warnings(message.session, session, audience),
    ]
    if message.news is News.OPENED:
        if session.replicas > 1:
            parts.append(say.unchecked(replicas=session.replicas))
        count = len(list_item_sessions(message.item, audience.state))
        if count >= LIMIT_WARNING_FRACTION * MAX_SESSIONS_PER_ISSUE:
            parts.append(say.many_sessions(count=count, most=MAX_SESSIONS_PER_ISSUE))
    return "\n\n".join(parts)


def _shown(message: SessionShown, audience: Audience) -> str:
    session = _session(message, audience)
    say = TEXTS[audience.language]
    if session is None:
        return say.gone()
    until = message.until or FOREVER
    read = audience.prepared.get(message)
    logged = [one for one in session.logged if one.at <= until]
    kept = load_logged_notes(logged, audience.words)
    contents = read or SessionContents(kept)
    strong = session.strategy is Strategy.STRONG
    names = [one.name for one in session.participants if one.since <= until]
    parts = (
        _head(message.session, session, audience),
        say.as_of(time=format_minute(until)) if message.until else "",
        "" if strong else say.sync(read=bool(read), unheard=contents.unheard),
        say.participants(names=names[:ROWS], more=len(names[ROWS:])),
        *_lists(contents.notes, audience),
        say.pad(text=Markdown(quoted(contents.pad, WIDTH))) if contents.pad else "",
        say.erased(count=len(logged) - len(kept)) if len(kept) < len(logged) else "",
        *_warnings(message.session, session, audience, contents.filled),
    )
    return "\n\n".join(filter(None, parts))


def _lists(notes: Sequence[Note], audience: Audience) -> Iterator[str]:
    """Tasks that are not done come first, and of the other notes the newest."""
    say = TEXTS[audience.language]
    lists = {"task": sorted(build_task_board(notes), key=lambda one: one.kind is NoteKind.DONE)}
    for kind in (NoteKind.DECISION, NoteKind.FINDING, NoteKind.NOTE):
        lists[kind.value] = [one for one in reversed(notes) if one.kind is kind]
    if not notes:
        yield say.no_notes()
    for name, every in lists.items():
        rows = take_rows_that_fit((_row(one, audience) for one in every[:ROWS]), SHARE)
        if left_out := len(every) - len(rows):
            rows.append(say.left_out(count=left_out))
        if rows:
            yield "\n".join((say.heading(kind=name), *rows))


def _row(note: Note, audience: Audience) -> str:
    text = Markdown(quoted(note.text, WIDTH))
    return TEXTS[audience.language].row(
        kind=note.kind.value, text=text, by=note.by, at=format_minute(note.at)
    )


def _listed(message: SessionsListed, audience: Audience) -> str:
    say = TEXTS[audience.language]
    found = sorted(
        (one.closed is not None, -one.index, name, one)
        for name, one in SESSIONS.of(audience.state).items()
        if message.item in (None, one.item) and audience.can_see_item(one.item)
    )
    rows = [f"- {_head(name, one, audience)}" for _, _, name, one in found[:ROWS]]
    if found[ROWS:]:
        rows.append(say.left_out(count=len(found) - ROWS))
    return "\n".join(rows) or say.no_sessions()


WORDINGS = (
    MessageRenderer(SessionRefused, _refused),
    MessageRenderer(SessionReply, _render),
    MessageRenderer(SessionShown, _shown, lambda message: (message.session, message.until)),
    MessageRenderer(SessionsListed, _listed),
    MessageRenderer(
        SessionEnding,
        lambda message, to: TEXTS[to.language].ending(
            session=message.session, ends=format_day(message.ends)
        ),
    ),
)
