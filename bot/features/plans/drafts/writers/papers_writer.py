"""Checks the papers that an issue cites, and reports whether its bibliography has changed."""

from contextlib import suppress
from copy import replace

from bot.basics.errors import Outage
from bot.basics.vocabulary import DraftId, IssueId, Visibility
from bot.features.plans.drafts.comment_check import fetch_current_section_text, is_same_text
from bot.features.plans.drafts.research.bibliography import Bibliography, build_bibliography
from bot.features.plans.drafts.stamps import compute_item_stamp, has_cited_item_changed
from bot.features.plans.drafts.table import OPEN_DRAFTS, SECTION_TABLES, Draft, list_open_drafts
from bot.features.plans.drafts.writers.draft_writer import DraftWriter, NoDraft
from bot.orchestrator.runtime.paper_library import Paper, PaperQuery, ServiceUnavailable, split_normalized_words
from bot.record.draft import BibliographyCheckOutcome, BibliographyPapersChecked, CrewFault, DraftPurpose
from bot.record.text import Place, Span, make_salted_text
from bot.state.feature_tables.silence import get_silence_end
from bot.text.section import strip_sections


class PapersWriter(DraftWriter):
    """The worker that drafts the bibliography section of an issue."""

    purpose = DraftPurpose.BIBLIOGRAPHY

    async def _write_draft(self, name: DraftId) -> None:
        context = self._context
        draft = self._get_unwritten_draft(name)
        if draft is None or (snapshot := context.state.items.get(draft.item)) is None:
            raise NoDraft(CrewFault.UNGROUNDED)
        item = draft.item
        item_stamp = compute_item_stamp(draft.item, draft.item, context.state)

        async def ask_library_if_allowed(query: PaperQuery) -> tuple[Paper, ...]:
            if not self._may_query_outside_services(item):
                raise ServiceUnavailable("the issue is not public")
            return await context.library.ask(query)

        text = strip_sections(snapshot.body and context.words(snapshot.body))
        library = replace(context.library, ask=ask_library_if_allowed)
        language = self._build_audience(item).language
        result = await build_bibliography(text, self._read_domain_slug(draft), library, language)
        if not self._may_query_outside_services(item):
            await self._log_report(BibliographyPapersChecked(name, item, BibliographyCheckOutcome.PRIVATE))
            return
        for service, reason in result.away.items():
            context.warn(f"draft {name}: {service} is away: {reason}")
        outcome = await self._classify_outcome(item, result)
        body = make_salted_text(result.text, self._gather_dependencies.salt(), Place(item.repo, item.number))
        report = BibliographyPapersChecked(
            draft=name, item=item, outcome=outcome, body=body.id, stamp=item_stamp, complete=not result.away
        )
        await self._log_report(report, (body,))

    def _may_query_outside_services(self, item: IssueId) -> bool:
        """Return whether text of ``item`` may go to the library's services: it is public, or the settings
        allow private text.
        """
        repository = self._context.state.repositories[item.repo].snapshot
        return repository.visibility is Visibility.PUBLIC or self._context.library.settings.private

    def _read_domain_slug(self, draft: Draft) -> str:
        """Return the domain that the person typed with the command, as hyphenated words of at most 60 characters."""
        typed = draft.domain
        if isinstance(typed, Span):
            typed = (self._context.words(typed.text) or "")[typed.start : typed.end]
        return "-".join(split_normalized_words(typed))[:60]

    async def _classify_outcome(self, item: IssueId, result: Bibliography) -> BibliographyCheckOutcome:
        """Decide what becomes of a new bibliography, for example that it is unchanged or is to be proposed.

        An incomplete result never replaces an earlier one.
        """
        context = self._context
        existing_texts = await self._fetch_existing_texts(item)
        drafts = (
            OPEN_DRAFTS.of(context.state)[draft_id] for draft_id in list_open_drafts(item, context.state, self.purpose)
        )
        proposed_texts = [
            context.words(draft.body)
            for draft in drafts
            if draft.body and not has_cited_item_changed(draft, context.state)
        ]
        if result.away and (result.empty or existing_texts or proposed_texts):
            return BibliographyCheckOutcome.AWAY
        if any(is_same_text(result.text, text) for text in existing_texts):
            return BibliographyCheckOutcome.UNCHANGED
        if result.text in proposed_texts:
            return BibliographyCheckOutcome.WAITING
        if result.empty and not existing_texts:
            return BibliographyCheckOutcome.EMPTY
        muted = get_silence_end(item, context.state) > context.now
        return BibliographyCheckOutcome.MUTED if muted else BibliographyCheckOutcome.PROPOSED

    async def _fetch_existing_texts(self, item: IssueId) -> tuple[str | None, ...]:
        """Return the bibliography section as it was approved and as it is now.

        Return nothing if there is no such section, or if somebody removed it.
        """
        section = SECTION_TABLES[self.purpose].of(self._context.state).get(item)
        if section is None:
            return ()
        approved = self._context.words(section.body)
        current = approved
        with suppress(Outage):
            current = await fetch_current_section_text(item, self.purpose, section, self._context)
        return (approved, current) if current else ()
