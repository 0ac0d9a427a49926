"""Shows on the terminal how far a draft is, while a command waits for it."""

import time
from collections.abc import Mapping

from bot.basics.errors import Outage
from bot.basics.vocabulary import DraftId, Language
from bot.cli.client.ledger import open_ledger_view
from bot.cli.client.service import fetch_bot_report
from bot.cli.output.formatting import print_safe_text
from bot.cli.plans.running_programs import read_running_programs
from bot.features.plans.drafts.table import AGENT_STAGES, OPEN_DRAFTS, Draft, compute_draft_progress
from bot.features.plans.drafts.texts import describe_activity
from bot.record.readings import PROPOSAL_KINDS

NO_PROGRESS_TIMEOUT_SECONDS = 600
"""The waiting fails if a draft makes no progress for this long."""
REPEAT_INTERVAL_SECONDS = 30
"""How often an agent's stage is printed again. The bot itself ends a draft whose agent is gone."""
CHECK_INTERVAL_SECONDS = 3
"""The waiting time between two checks of the draft. Each check loads the state."""


class DraftProgress:
    """Prints the progress of one draft while a command waits for it, and tracks how long it has not changed."""

    def __init__(self, environment: Mapping[str, str], name: str) -> None:
        self._environment = environment
        self._draft_id = DraftId(name)
        self._started_at = time.monotonic()
        self._seconds_since_check = 0.0
        self._last_draft: Draft | None = None
        self._last_outage = ""
        self.has_ended = False
        self.seconds_without_change = 0.0
        """The waiting time since the draft last changed. A model's answer that is still arriving counts as a change."""

    def raise_if_stuck(self) -> None:
        if self.seconds_without_change >= NO_PROGRESS_TIMEOUT_SECONDS:
            raise Outage(
                f"draft {self._draft_id} has made no progress for {NO_PROGRESS_TIMEOUT_SECONDS // 60} minutes.\n"
                f"  Details: `ecos why {self._draft_id}`\n  Jobs: `ecos jobs`"
            )

    def record_wait(self, seconds: float) -> None:
        """Count ``seconds`` of waiting, and print a progress line if a check is due and the draft has changed."""
        self.seconds_without_change += seconds
        self._seconds_since_check += seconds
        if self._seconds_since_check < CHECK_INTERVAL_SECONDS:
            return
        self._seconds_since_check = 0
        with open_ledger_view(self._environment) as ledger:
            draft = OPEN_DRAFTS.of(ledger.state).get(self._draft_id)
        if draft is None:
            self.has_ended = True
            return
        is_by_agent = compute_draft_progress(draft).stage in AGENT_STAGES
        is_due_again = is_by_agent and self.seconds_without_change >= REPEAT_INTERVAL_SECONDS
        outage = self._describe_outage(draft) if is_by_agent else ""
        if (draft, outage) == (self._last_draft, self._last_outage) and not is_due_again:
            return
        self._last_outage = outage
        self._last_draft = draft
        self.seconds_without_change = 0
        if draft.body is None and (activity := outage or describe_activity(draft, Language.ENGLISH)):
            minutes, remaining_seconds = divmod(round(time.monotonic() - self._started_at), 60)
            print_safe_text(f"{minutes}:{remaining_seconds:02}  {activity}", err=True)

    def _describe_outage(self, draft: Draft) -> str:
        """Return a sentence if the gateway of the agent that writes ``draft`` is down."""
        for program in read_running_programs(fetch_bot_report(self._environment)):
            if program.job_kind in PROPOSAL_KINDS and (program.item, program.activity.kind) == (draft.item, "outage"):
                return f"The agent's gateway at {program.activity.name} is down. It goes on when that is back."
        return ""
