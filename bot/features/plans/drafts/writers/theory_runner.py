"""Writes the drafts that compare a plan with its work, and their automatic updates."""

from dataclasses import replace

from bot.basics.vocabulary import CommentId, DraftId, IssueId
from bot.crews import strict_json
from bot.crews.brief import Brief, PlanLineKind
from bot.crews.findings import compute_findings
from bot.crews.port import Finished
from bot.features.plans.drafts.inbounds import COMPARISON_STEP
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS, Draft
from bot.features.plans.drafts.writers.comparison import (
    Comparison,
    add_what_is_new,
    build_comparison,
    carry_over_approved,
    load_comparison,
)
from bot.features.plans.drafts.writers.draft_runner import DraftRunner
from bot.features.plans.drafts.writers.draft_writer import NoDraft
from bot.features.plans.drafts.writers.plan_comparison import (
    MAX_SECTION_CHARS,
    list_cited_items,
    render_comparison_section,
)
from bot.github.writes.issue_body import MAX_BODY_CODE_POINTS
from bot.record.draft import CrewFault, DraftAuthorKind, DraftPurpose

RESERVED_BODY_CHARS = 2_000
"""The code points of a description that are kept free for a section's headings, footer and markers."""


class TheoryRunner(DraftRunner):
    """The worker that writes the drafts of `--link-theory`."""

    purpose = DraftPurpose.LINK_THEORY
    further_purposes = ()

    async def _match_plan_with_work(self, name: DraftId) -> Finished:
        """Compare the plan with its work, and log the result, which later updates begin with."""
        draft, brief = self._require_draft_and_brief(name)
        if logged := load_comparison(draft.steps, self._context.words):
            return logged.to_crew_result()
        comparison, trouble = await self._compare(name, draft, brief)
        self._require_draft_and_brief(name)  # Nothing more is stored if its work was deleted or hidden meanwhile.
        # It is stored with the description, as the section is, and so outlives the crew's texts.
        words = strict_json.serialize_dataclass(comparison)
        await self._log_own_step(name, draft.item, COMPARISON_STEP, words, (), comment=CommentId(0))
        return replace(comparison.to_crew_result(), trouble=trouble)

    async def _compare(self, name: DraftId, draft: Draft, brief: Brief) -> tuple[Comparison, str | None]:
        """Return the comparison, and what went wrong with the crew. An update needs a model only if there is news."""
        section = LINK_THEORY_SECTIONS.of(self._context.state).get(draft.item) if draft.anew else None
        if section is None:
            finished = await self._run_crew(name)
            return build_comparison(finished, brief), finished.trouble
        approved = carry_over_approved(section, brief, self._build_audience(draft.item))
        if approved.engine is not DraftAuthorKind.CREW or not approved.unjudged:
            return approved, None
        finished = await self._run_crew(name)
        return add_what_is_new(approved, finished, brief), finished.trouble

    def _render_draft(self, draft: Draft, crew_brief: Brief, finished: Finished) -> tuple[str, tuple[IssueId, ...]]:
        is_guessed = finished.engine is DraftAuthorKind.TEMPLATE
        if is_guessed and all(line.kind is PlanLineKind.PASSAGE for line in crew_brief.theory):
            raise NoDraft(finished.fault or CrewFault.NO_PLAN, finished.trouble)
        findings = compute_findings(
            crew_brief, finished.pairs, finished.explanations, guessed=is_guessed, names_gaps=finished.names_gaps
        )
        if not findings:
            raise NoDraft(CrewFault.NO_PLAN)
        audience = self._build_audience(draft.item)
        body = audience.state.items[draft.item].body
        body_chars = len((audience.words(body) if body else None) or "")
        comparison = load_comparison(draft.steps, audience.words)
        text = render_comparison_section(
            crew_brief,
            findings,
            finished,
            audience.render_item_link,
            max_chars=min(MAX_SECTION_CHARS, MAX_BODY_CODE_POINTS - RESERVED_BODY_CHARS - body_chars),
            unjudged=comparison.unjudged if comparison else (),
        )
        return text, list_cited_items(crew_brief, findings)
