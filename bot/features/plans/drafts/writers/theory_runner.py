"""Writes the drafts that compare a plan with its work, and their automatic updates."""

from copy import replace
from functools import partial
from itertools import count

from bot.basics.errors import Outage
from bot.basics.vocabulary import CommentId, DraftId, FactId, IssueId
from bot.crews import serialization
from bot.crews.brief import Brief, drop_unpaired_finds
from bot.crews.item_results import Found, PlanItemStatus
from bot.crews.port import Finished
from bot.crews.search_words import SEARCH_WORDS_STEP, parse_search_words
from bot.features.plans.drafts.comment_check import fetch_current_section_text
from bot.features.plans.drafts.details import Cited
from bot.features.plans.drafts.inbounds import COMPARISON_STEP, SEARCH_BRIEF_STEP, make_step_cause
from bot.features.plans.drafts.stamps import stamp_items
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS, ApprovedSection, Draft
from bot.features.plans.drafts.writers.briefing import MAX_PASSAGES, build_search_brief, read_passages_of_item
from bot.features.plans.drafts.writers.comparison import (
    Comparison,
    add_what_is_new,
    build_comparison,
    carry_over_approved,
    load_comparison,
)
from bot.features.plans.drafts.writers.comparison_text import is_all_prose, list_item_results, render_item_results
from bot.features.plans.drafts.writers.draft_runner import DraftRunner
from bot.features.plans.drafts.writers.draft_writer import NoDraft
from bot.features.plans.drafts.writers.plan_comparison import list_cited_items, list_proposed_links
from bot.features.plans.drafts.writers.plan_language import find_other_language_of_items
from bot.features.plans.drafts.writers.unlinked_work import MAX_CANDIDATES, UnlinkedWork, search_unlinked_work
from bot.features.plans.suggestions.candidate_authors import AuthorScreen
from bot.record.draft import CrewFault, DraftAuthorKind, DraftPurpose
from bot.record.observed import AppIdentitySeen
from bot.text.languages import UNKNOWN_LANGUAGE


class TheoryRunner(DraftRunner):
    """The worker that writes the drafts of `--link-theory`."""

    purpose = DraftPurpose.LINK_THEORY
    further_purposes = ()

    async def _search_unlinked_work(self, name: DraftId, draft: Draft, app: AppIdentitySeen) -> UnlinkedWork | None:
        """Search for the plan's unlinked work, unless the draft is an update: no person would see what that finds."""
        context = self._context
        plan = draft.item
        if draft.anew or plan not in context.state.items:
            return None
        # The cache of texts is not thread-safe.
        audience = replace(self._build_audience(plan), words=context.history.get_text)
        passages = await context.run_in_thread(partial(read_passages_of_item, plan, self.purpose, audience, app))
        passages = passages[:MAX_PASSAGES]
        other_language = await context.run_in_thread(partial(find_other_language_of_items, plan, passages, audience))
        search_words = await self._get_search_words(name, draft, other_language, app) if other_language else ()
        queries = [*search_words, *(passage.text or passage.words for passage in passages)]
        found = await context.run_in_thread(partial(search_unlinked_work, plan, queries, audience))
        found = replace(found, lacks_search_words=bool(other_language) and not search_words)
        screen = AuthorScreen(audience.state, context.send)
        failures = count()
        while True:
            try:
                return await _leave_out_outsiders(found, screen)
            except Outage as outage:
                await context.wait_for_retry(context.postpone_work(f"draft {name}", str(outage), next(failures)))

    async def _get_search_words(
        self, name: DraftId, draft: Draft, language: str, app: AppIdentitySeen
    ) -> tuple[str, ...]:
        """Return a model's search words in ``language``, from the log or from a crew. There may be none."""
        context = self._context
        plan = draft.item
        if logged_words := await self._load_search_words(name):
            return logged_words
        if language == UNKNOWN_LANGUAGE:
            return ()
        if SEARCH_BRIEF_STEP not in dict(draft.steps):
            brief = build_search_brief(plan, language, self._build_audience(plan), app)
            if brief is None:
                raise NoDraft(CrewFault.NO_PLAN)
            stamps = stamp_items((plan,), plan, context.state)
            await self._log_own_step(name, plan, SEARCH_BRIEF_STEP, serialization.serialize_brief(brief), stamps)
        finished = await self._run_crew(name)
        if finished.fault:
            context.warn(f"draft {name} goes on without search words in {language}: {finished.fault}")
        search_words = await self._load_search_words(name)
        self._budgets.release(name)
        return search_words

    async def _load_search_words(self, name: DraftId) -> tuple[str, ...]:
        """Return the search words that the log has for the draft, once their step and its cost are in the state."""
        await self._context.wait_for_decision(make_step_cause(name, SEARCH_WORDS_STEP))
        draft = self._get_unwritten_draft(name)
        text = dict(draft.steps).get(SEARCH_WORDS_STEP) if draft else None
        answer = self._context.words(text) if text else None
        return parse_search_words(answer) if answer else ()

    async def _match_plan_with_work(self, name: DraftId) -> Finished:
        """Compare the plan with its work, and log the result, which later updates begin with."""
        draft, brief = self._require_draft_and_brief(name)
        if logged := load_comparison(draft.steps, self._context.words):
            return logged.to_crew_result()
        comparison, trouble = await self._compare(name, draft, brief)
        stands = await self._context.run_in_thread(partial(_keep_stamps_of_shown_items, draft, brief, comparison))
        self._require_draft_and_brief(name)  # Nothing more is stored if its work was deleted or hidden meanwhile.
        # It is stored with the description, as the section is, and so outlives the crew's texts.
        words = serialization.serialize_dataclass(comparison)
        await self._log_own_step(name, draft.item, COMPARISON_STEP, words, stands, comment=CommentId(0))
        return replace(comparison.to_crew_result(), trouble=trouble)

    async def _compare(self, name: DraftId, draft: Draft, brief: Brief) -> tuple[Comparison, str | None]:
        """Return the comparison, and what went wrong with the crew. An update needs a model only if there is news."""
        section = LINK_THEORY_SECTIONS.of(self._context.state).get(draft.item) if draft.anew else None
        if section is None:
            finished = await self._run_crew(name)
            comparison = build_comparison(finished, brief)
            guessed_lines = await self._context.run_in_thread(partial(_list_guessed_lines, brief, comparison))
            return replace(comparison, guessed_lines=guessed_lines), finished.trouble
        approved = carry_over_approved(section, brief, self._build_audience(draft.item))
        if approved.engine is not DraftAuthorKind.CREW or not approved.unjudged:
            return approved, None
        if await self._has_person_changed_section(draft.item, section):
            return approved, None  # The write will find that too, and end the updates.
        finished = await self._run_crew(name)
        return add_what_is_new(approved, finished, brief), finished.trouble

    async def _has_person_changed_section(self, plan: IssueId, section: ApprovedSection) -> bool:
        """Return whether GitHub shows that ``section`` was edited or removed. The log learns that only from a write."""
        try:
            current_text = await fetch_current_section_text(plan, self.purpose, section, self._context)
        except Outage:
            return False
        return current_text.split() != (self._context.words(section.body) or "").split()

    def _render_draft(self, draft: Draft, crew_brief: Brief, finished: Finished) -> tuple[str, tuple[IssueId, ...]]:
        item_results = list_item_results(crew_brief, finished)
        proposed_items = [work.item for work in list_proposed_links(crew_brief, item_results, finished)]
        if finished.fault and finished.engine is DraftAuthorKind.TEMPLATE and is_all_prose(crew_brief):
            raise NoDraft(finished.fault, finished.trouble, agent=finished.agent)
        if not item_results and not proposed_items:
            raise NoDraft(CrewFault.NO_PLAN)
        audience = self._build_audience(draft.item)
        comparison = load_comparison(draft.steps, audience.words)
        if comparison:
            item_results = tuple(_keep_guess(found, comparison) for found in item_results)
        text = render_item_results(
            draft, crew_brief, item_results, finished, audience, unjudged=comparison.unjudged if comparison else ()
        )
        return text, tuple(sorted({*list_cited_items(crew_brief, item_results), *proposed_items}))


async def _leave_out_outsiders(found: UnlinkedWork, screen: AuthorScreen) -> UnlinkedWork:
    """Return ``found`` without the candidates that outsiders wrote, and with those of them that match the plan."""
    candidates = await screen.keep_trusted(found.candidates, MAX_CANDIDATES)
    matches = [item for item in found.candidates if item in found.suggested]
    trusted_matches = await screen.keep_trusted(matches, len(matches))
    return replace(found, candidates=candidates, outsiders=tuple(sorted({*matches} - {*trusted_matches})))


def _list_guessed_lines(brief: Brief, comparison: Comparison) -> tuple[FactId, ...]:
    item_results = list_item_results(brief, comparison.to_crew_result())
    return tuple(found.item.id for found in item_results if found.item and found.finding is PlanItemStatus.PERHAPS)


def _keep_guess(found: Found, comparison: Comparison) -> Found:
    """Return ``found`` as no gap if the approved draft had a good candidate for its line."""
    if found.finding is PlanItemStatus.MISSING and found.item and found.item.id in comparison.guessed_lines:
        return replace(found, finding=PlanItemStatus.PERHAPS)
    return found


def _keep_stamps_of_shown_items(draft: Draft, brief: Brief, comparison: Comparison) -> tuple[Cited, ...]:
    """Return the draft's stamps without those of what the search has found in vain, whose changes do not matter."""
    finished = comparison.to_crew_result()
    proposed_work = list_proposed_links(brief, list_item_results(brief, finished), finished)
    kept_items = {work.item for work in (*drop_unpaired_finds(brief, comparison.pairs).work, *proposed_work)}
    return tuple(cited for cited in draft.stands if cited.item in kept_items or cited.item == draft.item)
