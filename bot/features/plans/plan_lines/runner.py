"""Runs the crew that matches a plan's lines with work, and proposes the edits that follow."""

from collections.abc import Iterable

from bot.basics.vocabulary import IssueId
from bot.crews.brief import Brief, PlanWorkPair
from bot.crews.port import Finished
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS, Draft
from bot.features.plans.drafts.texts import TEXTS
from bot.features.plans.drafts.writers.comparison import carry_over_approved
from bot.features.plans.drafts.writers.draft_runner import DraftRunner
from bot.features.plans.drafts.writers.draft_writer import NoDraft
from bot.features.plans.drafts.writers.plan_comparison import render_signature
from bot.features.plans.plan_lines.draft import render_lines_draft
from bot.orchestrator.say.audience import Audience
from bot.record.draft import CrewFault, DraftAuthorKind, DraftPurpose


class LinesRunner(DraftRunner):
    """The worker that writes the drafts of edits of a plan's lines."""

    purpose = DraftPurpose.LINES
    further_purposes = ()

    def _render_draft(self, draft: Draft, crew_brief: Brief, finished: Finished) -> tuple[str, tuple[IssueId, ...]]:
        signature = render_signature(TEXTS[crew_brief.language], finished)
        audience = self._build_audience(draft.item)
        proposal = render_lines_draft(
            crew_brief, _apply_approved_comparison(finished.pairs, crew_brief, audience), signature, audience
        )
        if proposal is None:
            fault = None if finished.pairs else finished.fault  # a model might have found work
            raise NoDraft(fault or CrewFault.EMPTY, finished.trouble, agent=finished.agent)
        return proposal


def _apply_approved_comparison(pairs: Iterable[PlanWorkPair], brief: Brief, audience: Audience) -> set[PlanWorkPair]:
    """Add to ``pairs`` those that a model has found for the approved `--link-theory`, and drop those of its gaps.

    A line with the number of finished work counts as done, so a line that the work covers only in part gets none.
    """
    section = LINK_THEORY_SECTIONS.of(audience.state).get(brief.target)
    approved = carry_over_approved(section, brief, audience) if section else None
    if approved is None or approved.engine is not DraftAuthorKind.CREW:
        return set(pairs)
    incomplete_ids = {found.theory for found in approved.matches if found.work and (found.missing or found.conflict)}
    return {pair for pair in (*pairs, *approved.pairs) if pair.theory not in incomplete_ids}
