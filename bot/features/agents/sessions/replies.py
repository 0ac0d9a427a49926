"""Renders the replies about sessions in threads.

Notes and names are shown as code, so that they mention nobody and link nothing.
"""

from collections.abc import Iterator, Sequence

from bot.basics.vocabulary import FOREVER, IssueId
from bot.features.agents.sessions.limits import find_nearly_reached_limits, is_ending_soon
from bot.features.agents.sessions.messages import (
    SessionEnding,
    SessionRefusalReason,
    SessionRefused,
    SessionReply,
    SessionReplyKind,
    SessionShown,
    SessionsListed,
)
from bot.features.agents.sessions.texts import TEXTS, render_refusal
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_message
from bot.orchestrator.say.wording import format_day, format_minute, take_rows_that_fit
from bot.record.session import Note, NoteConsistencyStrategy, NoteKind, SessionId
from bot.state.feature_tables.sessions import (
    LIMIT_WARNING_FRACTION,
    MAX_SESSIONS_PER_ISSUE,
    SESSIONS,
    SessionContents,
    SessionRecord,
    build_task_board,
    list_item_sessions,
    load_logged_notes,
)
from bot.text.escape import quote_as_code
from bot.text.templates import Markdown

MAX_LIST_ROWS = 20
MAX_LIST_LENGTH = 8_000
"""The most code points of one list in a reply."""
MAX_TEXT_LENGTH = 1_000
"""The most code points of a note or of the pad that a reply shows."""


@render_message.register
def _render_refusal_reply(message: SessionRefused, audience: Audience) -> str:
    audience.named.add(message.item.repo)
    if message.reason not in (SessionRefusalReason.NO_SESSION, SessionRefusalReason.CLOSED):
        return render_refusal(message, audience.language)
    closed = message.reason is SessionRefusalReason.CLOSED
    option = _format_issue_option(message.item, audience)
    return TEXTS[audience.language].how_to_create(closed=closed, option=option)


def _format_issue_option(item: IssueId, audience: Audience) -> str:
    """Return the ``--issue`` option that makes a command refer to ``item`` from any thread."""
    return f"--issue {audience.render_short_name(item)}"


def _find_session(message: SessionReply | SessionShown, audience: Audience) -> SessionRecord | None:
    """Return the session that ``message`` is about.

    Return ``None`` if it was deleted since the decision, or moved to where other people may read it.
    """
    session = SESSIONS.of(audience.state).get(message.session)
    return session if session and session.item == message.item else None


def _render_heading(session_id: SessionId, session: SessionRecord, audience: Audience) -> Markdown:
    return TEXTS[audience.language].head(
        session=session_id,
        name=audience.render_item_link(session.item) + audience.render_title(session.item),
        strategy=session.strategy.value,
        closed=session.closed is not None,
        ends=format_day(session.ends_at),
    )


def _render_warnings(
    session_id: SessionId, session: SessionRecord, audience: Audience, used_size_share: float = 0.0
) -> Iterator[str]:
    """Yield a warning for each limit that the session has nearly reached, and one if it ends soon."""
    texts = TEXTS[audience.language]
    for limit, percent in find_nearly_reached_limits(session, used_size_share).items():
        yield texts.nearly_full(what=limit, percent=percent)
    if is_ending_soon(session, audience.now or audience.state.recorded_at):
        yield texts.ending(session=session_id, ends=format_day(session.ends_at))


@render_message.register
def _render_session_reply(message: SessionReply, audience: Audience) -> str:
    session = _find_session(message, audience)
    texts = TEXTS[audience.language]
    if session is None:
        return texts.gone()
    parts = [
        _render_heading(message.session, session, audience),
        texts.told(news=message.news.value, option=_format_issue_option(message.item, audience)),
        *_render_warnings(message.session, session, audience),
    ]
    if message.news is SessionReplyKind.OPENED:
        if session.replicas > 1:
            parts.append(texts.unchecked(replicas=session.replicas))
        count = len(list_item_sessions(message.item, audience.state))
        if count >= LIMIT_WARNING_FRACTION * MAX_SESSIONS_PER_ISSUE:
            parts.append(texts.many_sessions(count=count, most=MAX_SESSIONS_PER_ISSUE))
    return "\n\n".join(parts)


@render_message.register
def _render_session_contents(message: SessionShown, audience: Audience) -> str:
    session = _find_session(message, audience)
    texts = TEXTS[audience.language]
    if session is None:
        return texts.gone()
    until = message.until or FOREVER
    prepared = audience.prepared.get(message)
    logged = [note for note in session.logged if note.at <= until]
    unerased_notes = load_logged_notes(logged, audience.words)
    contents = prepared or SessionContents(unerased_notes)
    is_strong = session.strategy is NoteConsistencyStrategy.STRONG
    names = [participant.name for participant in session.participants if participant.since <= until]
    parts = (
        _render_heading(message.session, session, audience),
        texts.as_of(time=format_minute(until)) if message.until else "",
        "" if is_strong else texts.sync(read=bool(prepared), unheard=contents.unheard),
        texts.participants(names=names[:MAX_LIST_ROWS], more=len(names[MAX_LIST_ROWS:])),
        *_render_note_lists(contents.notes, audience),
        texts.pad(text=Markdown(quote_as_code(contents.pad, MAX_TEXT_LENGTH))) if contents.pad else "",
        texts.erased(count=len(logged) - len(unerased_notes)) if len(unerased_notes) < len(logged) else "",
        *_render_warnings(message.session, session, audience, contents.filled),
    )
    return "\n\n".join(filter(None, parts))


def _render_note_lists(notes: Sequence[Note], audience: Audience) -> Iterator[str]:
    """Yield the lists of tasks, decisions, findings and plain notes.

    Tasks that are not done come first. Of the other notes, the newest come first.
    """
    texts = TEXTS[audience.language]
    lists = {"task": sorted(build_task_board(notes), key=lambda note: note.kind is NoteKind.DONE)}
    for kind in (NoteKind.DECISION, NoteKind.FINDING, NoteKind.NOTE):
        lists[kind.value] = [note for note in reversed(notes) if note.kind is kind]
    if not notes:
        yield texts.no_notes()
    for name, listed_notes in lists.items():
        rows = take_rows_that_fit(
            (_render_note_row(note, audience) for note in listed_notes[:MAX_LIST_ROWS]), MAX_LIST_LENGTH
        )
        if left_out := len(listed_notes) - len(rows):
            rows.append(texts.left_out(count=left_out))
        if rows:
            yield "\n".join((texts.heading(kind=name), *rows))


def _render_note_row(note: Note, audience: Audience) -> str:
    text = Markdown(quote_as_code(note.text, MAX_TEXT_LENGTH))
    return TEXTS[audience.language].row(kind=note.kind.value, text=text, by=note.by, at=format_minute(note.at))


@render_message.register
def _render_session_list(message: SessionsListed, audience: Audience) -> str:
    texts = TEXTS[audience.language]
    visible_sessions = sorted(
        (session.closed is not None, -session.index, session_id, session)
        for session_id, session in SESSIONS.of(audience.state).items()
        if message.item in (None, session.item) and audience.can_see_item(session.item)
    )
    rows = [
        f"- {_render_heading(session_id, session, audience)}"
        for _, _, session_id, session in visible_sessions[:MAX_LIST_ROWS]
    ]
    if visible_sessions[MAX_LIST_ROWS:]:
        rows.append(texts.left_out(count=len(visible_sessions) - MAX_LIST_ROWS))
    return "\n".join(rows) or texts.no_sessions()


@render_message.register
def _render_session_ending(message: SessionEnding, audience: Audience) -> str:
    return TEXTS[audience.language].ending(session=message.session, ends=format_day(message.ends))
