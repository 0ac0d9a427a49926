"""Reads the sessions of an issue, and adds their findings and decisions to those that were approved before."""

from dataclasses import replace
from itertools import count

from bot.errors import Outage
from bot.features.drafts import findings
from bot.features.drafts.draft_writer import DraftWriter
from bot.features.drafts.facts import Quoted
from bot.features.drafts.inbounds import NotesRead
from bot.features.drafts.quoting import place_of
from bot.features.drafts.standing import standing_text
from bot.features.drafts.table import SECTIONS, Draft
from bot.features.drafts.texts import TEXTS
from bot.orchestrator.runtime.scheduler import Signal
from bot.record.draft import Purpose
from bot.record.session import SessionId
from bot.record.text import Text, salted
from bot.state.sessions import SESSIONS, Contents, Session, logged_notes, sessions_at
from bot.vocabulary import DraftId, Instant, TextId


class FindingsWriter(DraftWriter):
    purpose = Purpose.FINDINGS

    async def _draft(self, name: DraftId) -> None:
        context, failures = self._context, count()
        while (draft := self._open(name)) is not None:
            try:
                report, texts = await self._read(name, draft)
            except Outage as outage:
                pause = context.limits.pause(next(failures))
                context.warn(f"draft {name}: {outage}; asked again in {pause / 1000:.0f} s")
                await Signal(context.scheduler).wait(Instant(context.now + pause))
            else:
                await self._report(report, texts)
                return

    async def _read(self, name: DraftId, draft: Draft) -> tuple[NotesRead, tuple[Text, ...]]:
        item = draft.item
        section = SECTIONS[self.purpose].of(self._context.state).get(item)
        words = earlier = (
            await standing_text(item, self.purpose, section, self._context) if section else ""
        )
        say = TEXTS[self._audience(item).language]
        quotes, unheard = [], 0
        for id_, session in self._sessions(draft, earlier):
            contents, logged = await self._contents(id_, session)
            unheard = max(unheard, contents.unheard)
            words, shown = findings.with_part(words, id_, contents, say)
            texts = tuple(sorted({logged[note.key] for note in shown if note.key in logged}))
            quotes.append(Quoted(id_, session.closed is not None, len(session.erasures), texts))
        if words == earlier:
            return NotesRead(name, item, None, unheard=unheard), ()
        body = salted(words, self._around.salt(), place_of(name, item))
        extends = section.draft if section else None
        return NotesRead(name, item, body.id, tuple(quotes), extends, unheard), (body,)

    def _sessions(self, draft: Draft, earlier: str) -> list[tuple[SessionId, Session]]:
        """Those that waited, oldest first. A person also gets the issue's current one, and all that have no part."""
        every = sessions_at(draft.item, self._context.state)
        wanted = set(draft.sessions)
        if not draft.unasked:
            wanted.update(id_ for id_, _ in every[:1])
            wanted.update(id_ for id_, _ in every if not findings.part_in(earlier, id_))
        return [(id_, session) for id_, session in reversed(every) if id_ in wanted]

    async def _contents(
        self, name: SessionId, session: Session
    ) -> tuple[Contents, dict[str, TextId]]:
        """The notes, and the text of each logged one by its key. One that is logged during the read is left out."""
        read, words = self._context.session, self._context.words
        logged = {note.key: one.words.text for one in session.logged if (note := one.note(words))}
        if read is None:
            return Contents(logged_notes(session.logged, words)), logged
        contents = await read(name)
        now = SESSIONS.of(self._context.state).get(name) or session
        late = {note.key for note in logged_notes(now.logged[len(session.logged) :], words)}
        return replace(
            contents, notes=tuple(one for one in contents.notes if one.key not in late)
        ), logged
