"""Lets a request for a repair run a script again whose issue has no pull request yet. Pure.

Such a script has failed, or its result waits for the approval of a workflow.
"""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.agents.claims.hold_facts import QuestionAnswered
from bot.orchestrator.say.log_text import LogDescription
from bot.record.kind import Fact, kind
from bot.state.feature_tables.attempts import InterventionReason, find_intervention_reason
from bot.state.feature_tables.holds import QuestionAnswer
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS, find_kept_workflows
from bot.state.feature_tables.run_requests import find_script
from bot.state.fold.facts import FactFold
from bot.state.model import State


@kind("kept-result-discarded")
class KeptResultDiscarded(Fact):
    """The script's result that a runner keeps for ``item`` is no longer wanted, so the script runs again."""

    item: IssueId


def can_rerun_script(issue: IssueId, state: State) -> bool:
    """Return whether the script of ``issue`` has stopped before its pull request, and a person can start it again."""
    if not find_script(issue, state):
        return False
    has_failed = find_intervention_reason(issue, state) is InterventionReason.ATTEMPTS
    return has_failed or find_kept_workflows(issue, state) is not None


def rerun_script(issue: IssueId, login: str, state: State, now: Instant) -> Fact:
    """Return the fact after which the script runs again, given that :func:`can_rerun_script`."""
    if find_kept_workflows(issue, state):
        return KeptResultDiscarded(issue)
    return QuestionAnswered(issue, QuestionAnswer(login, now))


def _fold_discarded(branch: State, fact: KeptResultDiscarded, index: Index, now: Instant) -> None:
    KEPT_WORKFLOWS.drop(branch, fact.item, index)


FOLD = FactFold(KeptResultDiscarded, _fold_discarded)
LOG_DESCRIPTION = LogDescription(
    KeptResultDiscarded, lambda fact, log: f"the script of {log.format_item(fact.item)} is to run again"
)
