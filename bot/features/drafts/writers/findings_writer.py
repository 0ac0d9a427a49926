"""Reads the sessions of an issue, and adds their findings and decisions to its section, in one part per session."""

import re
from dataclasses import replace
from itertools import count

from bot.errors import Outage
from bot.features.drafts.facts import Quoted
from bot.features.drafts.inbounds import NotesRead
from bot.features.drafts.proposal_check import standing_text
from bot.features.drafts.quoting import place_of
from bot.features.drafts.table import SECTIONS, Draft
from bot.features.drafts.texts import TEXTS
from bot.features.drafts.writers.draft_writer import DraftWriter
from bot.record.draft import DraftPurpose
from bot.record.session import Note, NoteKind, SessionId
from bot.record.text import Text, make_salted_text
from bot.state.feature_tables.sessions import (
    SESSIONS,
    Session,
    SessionContents,
    list_item_sessions,
    load_logged_notes,
)
from bot.text.address import visible
from bot.text.escape import inert
from bot.text.templates import Macros, Markdown
from bot.vocabulary import DraftId, TextId

KINDS = (NoteKind.DECISION, NoteKind.FINDING)
"""The kinds of notes, by priority if not all fit."""
PART_LIMIT = 10_000
LIMIT = 24_000
"""Limits in code points: for one session's notes, and for the section. Further notes are only counted."""

_COMMIT = re.compile(r"\b[0-9a-f]{7,40}\b", re.IGNORECASE)
"""A commit hash, which GitHub turns into a link except in code."""


def part_in(section: str, session: SessionId) -> re.Match[str] | None:
    """From the heading of ``session`` to the next heading. Notes are escaped, so none looks like a heading."""
    return re.search(
        rf"^### [^`\n]*`{session}`.*?(?=\n\n?#{{1,3}} |\Z)", section, re.MULTILINE | re.DOTALL
    )


def with_part(
    section: str, session: SessionId, contents: SessionContents, say: Macros
) -> tuple[str, list[Note]]:
    """``section`` with a new part for ``session``, and the notes that this shows. All other text stays."""
    notes = [note for note in contents.notes if note.kind in KINDS]
    if not notes:
        return section, []
    if old := part_in(section, session):
        before = section[: old.start()]
        after = section[old.end() :]
    else:
        start = section or f"## {say.findings_title()}"
        before = f"{start}\n\n"
        after = ""
    room = min(PART_LIMIT, LIMIT - len(before) - len(after))
    blocks = [f"### {say.session_title(session=session)}"]
    shown: list[Note] = []
    elsewhere = {*(before + after).splitlines()}
    repeated = 0  # a restored session has copies
    for kind in KINDS:
        rows = []
        for note in notes:
            if note.kind is kind and (row := _row(note, room, say)):
                if row in elsewhere:
                    repeated += 1
                    continue
                room -= len(row) + 1
                rows.append(row)
                shown.append(note)
        if rows:
            blocks += [f"**{say.notes_title(kind=kind.value)}**", "\n".join(rows)]
    if repeated == len(notes) and not old:
        return section, []
    if more := len(notes) - len(shown) - repeated:
        blocks.append(say.more_notes(count=more, session=session))
    if contents.unheard:
        blocks.append(say.unheard(count=contents.unheard))
    return before + "\n\n".join(blocks) + after, shown


def _row(note: Note, room: int, say: Macros) -> str | None:
    """One line of plain text; ``None`` if it does not fit."""
    if len(note.by) + len(note.text) > room:
        return None
    words = _COMMIT.sub(r"`\g<0>`", inert(visible(" ".join(note.text.split()))))
    row = f"- {say.note_row(by=note.by, text=Markdown(words))}"
    return row if len(row) < room else None


class FindingsWriter(DraftWriter):
    purpose = DraftPurpose.FINDINGS

    async def _draft(self, name: DraftId) -> None:
        context = self._context
        failures = count()
        while (draft := self._open(name)) is not None:
            try:
                report, texts = await self._read(name, draft)
            except Outage as outage:
                await context.wait_for_retry(
                    context.postpone_work(f"draft {name}", str(outage), next(failures))
                )
            else:
                await self._report(report, texts)
                return

    async def _read(self, name: DraftId, draft: Draft) -> tuple[NotesRead, tuple[Text, ...]]:
        item = draft.item
        section = SECTIONS[self.purpose].of(self._context.state).get(item)
        earlier = await standing_text(item, self.purpose, section, self._context) if section else ""
        words = earlier
        say = TEXTS[self._audience(item).language]
        quotes = []
        unheard = 0
        for id_, session in self._sessions(draft, earlier):
            contents, logged = await self._contents(id_, session)
            unheard = max(unheard, contents.unheard)
            words, shown = with_part(words, id_, contents, say)
            texts = tuple(sorted({logged[note.key] for note in shown if note.key in logged}))
            quotes.append(Quoted(id_, session.closed is not None, len(session.erasures), texts))
        if words == earlier:
            return NotesRead(name, item, None, unheard=unheard), ()
        body = make_salted_text(words, self._gather_dependencies.salt(), place_of(name, item))
        extends = section.draft if section else None
        return NotesRead(
            draft=name,
            item=item,
            body=body.id,
            quotes=tuple(quotes),
            extends=extends,
            unheard=unheard,
        ), (body,)

    def _sessions(self, draft: Draft, earlier: str) -> list[tuple[SessionId, Session]]:
        """The waiting sessions, oldest first. On request, also the current one and all that have no part yet."""
        every = list_item_sessions(draft.item, self._context.state)
        wanted = set(draft.sessions)
        if not draft.unasked:
            wanted.update(id_ for id_, _ in every[:1])
            wanted.update(id_ for id_, _ in every if not part_in(earlier, id_))
        return [(id_, session) for id_, session in reversed(every) if id_ in wanted]

    async def _contents(
        self, name: SessionId, session: Session
    ) -> tuple[SessionContents, dict[str, TextId]]:
        """The notes, and the text of each logged one by its key. One that is logged during the read is left out."""
        read = self._context.session
        words = self._context.words
        logged = {
            note.key: one.words.text for one in session.logged if (note := one.load_note(words))
        }
        if read is None:
            return SessionContents(load_logged_notes(session.logged, words)), logged
        contents = await read(name)
        now = SESSIONS.of(self._context.state).get(name) or session
        late = {note.key for note in load_logged_notes(now.logged[len(session.logged) :], words)}
        return replace(
            contents, notes=tuple(one for one in contents.notes if one.key not in late)
        ), logged
