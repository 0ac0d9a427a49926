"""Reads the sessions of an issue, and adds their findings and decisions to its section, in one part per session."""

import re
from copy import replace
from itertools import count

from bot.basics.errors import Outage
from bot.basics.vocabulary import DraftId, TextId
from bot.features.plans.drafts.comment_check import fetch_current_section_text
from bot.features.plans.drafts.details import QuotedSession
from bot.features.plans.drafts.inbounds import NotesRead
from bot.features.plans.drafts.table import SECTION_TABLES, Draft
from bot.features.plans.drafts.texts import TEXTS
from bot.features.plans.drafts.writers.draft_writer import DraftWriter
from bot.record.draft import DraftPurpose
from bot.record.draft_keys import make_notes_place
from bot.record.session import Note, NoteKind, SessionId
from bot.record.text import Text, make_salted_text
from bot.state.feature_tables.sessions import (
    SESSIONS,
    SessionContents,
    SessionRecord,
    list_item_sessions,
    load_logged_notes,
)
from bot.text.bot_address import strip_hidden_characters
from bot.text.escape import escape_for_github
from bot.text.templates import Markdown, TemplateMacros

NOTE_KINDS_BY_PRIORITY = (NoteKind.DECISION, NoteKind.FINDING)
"""The kinds of notes that the section shows. If not all notes fit, the first kind has priority."""
MAX_SESSION_PART_CHARS = 10_000
"""The most code points for the notes of one session. Further notes are only counted."""
MAX_SECTION_CHARS = 24_000
"""The most code points of the whole section. Further notes are only counted."""

_COMMIT_HASH = re.compile(r"\b[0-9a-f]{7,40}\b", re.IGNORECASE)
"""Matches a commit hash, which GitHub turns into a link except in code."""


def find_session_part(section: str, session: SessionId) -> re.Match[str] | None:
    """Find the part of ``section`` from the heading of ``session`` to the next heading.

    Notes are escaped, so none of them looks like a heading.
    """
    return re.search(rf"^### [^`\n]*`{session}`.*?(?=\n\n?#{{1,3}} |\Z)", section, re.MULTILINE | re.DOTALL)


def update_session_part(
    section: str, session: SessionId, contents: SessionContents, say: TemplateMacros
) -> tuple[str, list[Note]]:
    """Return ``section`` with the part for ``session`` added or replaced, and the notes that this part shows.

    All other text of the section stays as it is.
    """
    notes = [note for note in contents.notes if note.kind in NOTE_KINDS_BY_PRIORITY]
    if not notes:
        return section, []
    if old_part := find_session_part(section, session):
        before = section[: old_part.start()]
        after = section[old_part.end() :]
    else:
        start = section or f"## {say.findings_title()}"
        before = f"{start}\n\n"
        after = ""
    room = min(MAX_SESSION_PART_CHARS, MAX_SECTION_CHARS - len(before) - len(after))
    blocks = [f"### {say.session_title(session=session)}"]
    shown_notes: list[Note] = []
    other_lines = {*(before + after).splitlines()}
    repeated_count = 0  # a restored session has copies
    for kind in NOTE_KINDS_BY_PRIORITY:
        rows = []
        for note in notes:
            if note.kind is kind and (row := _render_note_row(note, room, say)):
                if row in other_lines:
                    repeated_count += 1
                    continue
                room -= len(row) + 1
                rows.append(row)
                shown_notes.append(note)
        if rows:
            blocks += [f"**{say.notes_title(kind=kind.value)}**", "\n".join(rows)]
    if repeated_count == len(notes) and not old_part:
        return section, []
    if omitted_count := len(notes) - len(shown_notes) - repeated_count:
        blocks.append(say.more_notes(count=omitted_count, session=session))
    if contents.unheard:
        blocks.append(say.unheard(count=contents.unheard))
    return before + "\n\n".join(blocks) + after, shown_notes


def _render_note_row(note: Note, room: int, say: TemplateMacros) -> str | None:
    """Render ``note`` as one list row of plain text, or return ``None`` if it does not fit into ``room`` code
    points.
    """
    if len(note.by) + len(note.text) > room:
        return None
    words = _COMMIT_HASH.sub(r"`\g<0>`", escape_for_github(strip_hidden_characters(" ".join(note.text.split()))))
    row = f"- {say.note_row(by=note.by, text=Markdown(words))}"
    return row if len(row) < room else None


class SessionNotesWriter(DraftWriter):
    """The worker that drafts an issue's section of findings and decisions from the notes of its sessions."""

    purpose = DraftPurpose.FINDINGS

    async def _write_draft(self, name: DraftId) -> None:
        context = self._context
        failures = count()
        while (draft := self._get_unwritten_draft(name)) is not None:
            try:
                report, texts = await self._build_notes_report(name, draft)
            except Outage as outage:
                await context.wait_for_retry(context.postpone_work(f"draft {name}", str(outage), next(failures)))
            else:
                await self._log_report(report, texts)
                return

    async def _build_notes_report(self, name: DraftId, draft: Draft) -> tuple[NotesRead, tuple[Text, ...]]:
        """Add the notes of the draft's sessions to the section. Return the report for the log, and the new
        text to store.
        """
        item = draft.item
        section = SECTION_TABLES[self.purpose].of(self._context.state).get(item)
        earlier = await fetch_current_section_text(item, self.purpose, section, self._context) if section else ""
        words = earlier
        say = TEXTS[self._build_audience(item).language]
        quotes = []
        unheard = 0
        for session_id, session in self._select_sessions(draft, earlier):
            contents, text_ids = await self._read_session_notes(session_id, session)
            unheard = max(unheard, contents.unheard)
            words, shown_notes = update_session_part(words, session_id, contents, say)
            texts = tuple(sorted({text_ids[note.key] for note in shown_notes if note.key in text_ids}))
            quotes.append(QuotedSession(session_id, session.closed is not None, len(session.erasures), texts))
        if words == earlier:
            return NotesRead(name, item, None, unheard=unheard), ()
        body = make_salted_text(words, self._gather_dependencies.salt(), make_notes_place(name, item))
        extends = section.draft if section else None
        return NotesRead(draft=name, item=item, body=body.id, quotes=tuple(quotes), extends=extends, unheard=unheard), (
            body,
        )

    def _select_sessions(self, draft: Draft, section_text: str) -> list[tuple[SessionId, SessionRecord]]:
        """Return the sessions to include, oldest first: those that wait for this draft.

        If a person asked for the draft, the current session and all that have no part in the section yet are
        included too.
        """
        all_sessions = list_item_sessions(draft.item, self._context.state)
        selected_ids = set(draft.sessions)
        if not draft.unasked:
            selected_ids.update(session_id for session_id, _ in all_sessions[:1])
            selected_ids.update(
                session_id for session_id, _ in all_sessions if not find_session_part(section_text, session_id)
            )
        return [(session_id, session) for session_id, session in reversed(all_sessions) if session_id in selected_ids]

    async def _read_session_notes(
        self, session_id: SessionId, session: SessionRecord
    ) -> tuple[SessionContents, dict[str, TextId]]:
        """Return the notes of a session, and the text id of each logged note by its key.

        A note that is logged during the read is left out.
        """
        read_session = self._context.session
        words = self._context.words
        text_ids = {
            note.key: logged_note.words.text for logged_note in session.logged if (note := logged_note.load_note(words))
        }
        if read_session is None:
            return SessionContents(load_logged_notes(session.logged, words)), text_ids
        contents = await read_session(session_id)
        current_session = SESSIONS.of(self._context.state).get(session_id) or session
        late_keys = {note.key for note in load_logged_notes(current_session.logged[len(session.logged) :], words)}
        return replace(contents, notes=tuple(note for note in contents.notes if note.key not in late_keys)), text_ids
