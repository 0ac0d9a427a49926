"""Checks the references of an issue, and says whether its bibliography has changed."""

from contextlib import suppress
from dataclasses import replace

from bot.errors import Outage
from bot.features.drafts.proposal_check import same, standing_text
from bot.features.drafts.research.bibliography import Bibliography, bibliography
from bot.features.drafts.stamps import cites_changed, stamp
from bot.features.drafts.table import OPEN, SECTIONS, Draft, open_at
from bot.features.drafts.writers.draft_writer import DraftWriter, NoDraft
from bot.orchestrator.runtime.library import (
    Paper,
    PaperQuery,
    ServiceUnavailable,
    split_normalized_words,
)
from bot.record.draft import CrewFault, DraftPurpose, PapersChecked, SyncOutcome
from bot.record.text import Place, Span, make_salted_text
from bot.state.feature_tables.silence import get_silence_end
from bot.text.section import without_sections
from bot.vocabulary import DraftId, IssueId, Visibility


class PapersWriter(DraftWriter):
    purpose = DraftPurpose.BIBLIOGRAPHY

    async def _draft(self, name: DraftId) -> None:
        context = self._context
        draft = self._open(name)
        if draft is None or (known := context.state.items.get(draft.item)) is None:
            raise NoDraft(CrewFault.UNGROUNDED)
        item = draft.item
        read = stamp(draft.item, draft.item, context.state)

        async def ask(query: PaperQuery) -> tuple[Paper, ...]:
            if not self._may_send(item):
                raise ServiceUnavailable("the issue is not public")
            return await context.library.ask(query)

        text = without_sections(known.body and context.words(known.body))
        library = replace(context.library, ask=ask)
        language = self._audience(item).language
        made = await bibliography(text, self._domain(draft), library, language)
        if not self._may_send(item):
            await self._report(PapersChecked(name, item, SyncOutcome.PRIVATE))
            return
        for service, why in made.away.items():
            context.warn(f"draft {name}: {service} is away: {why}")
        outcome = await self._outcome(item, made)
        body = make_salted_text(
            made.text, self._gather_dependencies.salt(), Place(item.repo, item.number)
        )
        report = PapersChecked(
            draft=name, item=item, outcome=outcome, body=body.id, stamp=read, complete=not made.away
        )
        await self._report(report, (body,))

    def _may_send(self, item: IssueId) -> bool:
        home = self._context.state.repositories[item.repo].snapshot
        return home.visibility is Visibility.PUBLIC or self._context.library.settings.private

    def _domain(self, draft: Draft) -> str:
        typed = draft.domain
        if isinstance(typed, Span):
            typed = (self._context.words(typed.text) or "")[typed.start : typed.end]
        return "-".join(split_normalized_words(typed))[:60]

    async def _outcome(self, item: IssueId, made: Bibliography) -> SyncOutcome:
        """An incomplete result replaces no earlier one."""
        context = self._context
        written = await self._written(item)
        drafts = (OPEN.of(context.state)[one] for one in open_at(item, context.state, self.purpose))
        waiting = [
            context.words(one.body)
            for one in drafts
            if one.body and not cites_changed(one, context.state)
        ]
        if made.away and (made.empty or written or waiting):
            return SyncOutcome.AWAY
        if any(same(made.text, one) for one in written):
            return SyncOutcome.UNCHANGED
        if made.text in waiting:
            return SyncOutcome.WAITING
        if made.empty and not written:
            return SyncOutcome.EMPTY
        muted = get_silence_end(item, context.state) > context.now
        return SyncOutcome.MUTED if muted else SyncOutcome.PROPOSED

    async def _written(self, item: IssueId) -> tuple[str | None, ...]:
        """The section as it was approved and as it stands; nothing if there is none, or somebody removed it."""
        section = SECTIONS[self.purpose].of(self._context.state).get(item)
        if section is None:
            return ()
        approved = self._context.words(section.body)
        standing = approved
        with suppress(Outage):
            standing = await standing_text(item, self.purpose, section, self._context)
        return (approved, standing) if standing else ()
