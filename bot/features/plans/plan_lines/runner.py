"""Runs the crew that matches a plan's lines with work, and proposes the edits that follow."""

from bot.basics.vocabulary import IssueId
from bot.crews.brief import Brief
from bot.crews.port import Finished
from bot.features.plans.drafts.table import Draft
from bot.features.plans.drafts.texts import TEXTS
from bot.features.plans.drafts.writers.draft_runner import DraftRunner
from bot.features.plans.drafts.writers.draft_writer import NoDraft
from bot.features.plans.drafts.writers.plan_comparison import render_signature
from bot.features.plans.plan_lines.proposal import render_lines_proposal
from bot.record.draft import CrewFault, DraftPurpose


class LinesRunner(DraftRunner):
    """The worker that writes the drafts of edits of a plan's lines."""

    purpose = DraftPurpose.LINES
    further_purposes = ()

    def _render_draft(self, draft: Draft, crew_brief: Brief, finished: Finished) -> tuple[str, tuple[IssueId, ...]]:
        signature = render_signature(TEXTS[crew_brief.language], finished)
        audience = self._build_audience(draft.item)
        proposal = render_lines_proposal(crew_brief, finished.pairs, signature, audience)
        if proposal is None:
            fault = None if finished.pairs else finished.fault  # a model might have found work
            raise NoDraft(fault or CrewFault.EMPTY, finished.trouble)
        return proposal
