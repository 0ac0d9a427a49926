"""Lets a request for a repair run a script again whose issue has no pull request yet. Pure.

Such a script has failed, or its result waits for the approval of a workflow. A revert would only fail again, so the
request gives it to agents.
"""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.agents.claims.hold_facts import QuestionAnswered
from bot.orchestrator.say.log_text import LogDescription
from bot.record.kind import Fact, kind
from bot.record.reverts import REVERT_PROFILE
from bot.record.snapshots import Actor
from bot.state.feature_tables.attempts import AGENT_RUNS, InterventionReason, find_intervention_reason
from bot.state.feature_tables.holds import QuestionAnswer
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS, find_kept_workflows
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest, find_script
from bot.state.fold.facts import FactFold
from bot.state.model import State


@kind("kept-result-discarded")
class KeptResultDiscarded(Fact):
    """The script's result that a runner keeps for ``item`` is no longer wanted, so the script runs again."""

    item: IssueId


@kind("revert-given-to-agents")
class RevertGivenToAgents(Fact):
    """A person has asked for a repair of the revert ``item``, which agents do from now on."""

    item: IssueId
    by: Actor


def can_give_revert_to_agents(issue: IssueId, state: State) -> bool:
    """Return whether ``issue`` is a revert that ecos has tried without a model, and whose first try has ended."""
    run = AGENT_RUNS.of(state).get(issue)
    return find_script(issue, state) == REVERT_PROFILE and run is not None and bool(run.pull or not run.is_running)


def give_revert_to_agents(issue: IssueId | None, by: Actor, state: State) -> tuple[Fact, ...]:
    """Return the facts with which feedback on ``issue`` reaches an agent, if the script of reverts still has it."""
    return (RevertGivenToAgents(issue, by),) if issue and can_give_revert_to_agents(issue, state) else ()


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


def _fold_given(branch: State, fact: RevertGivenToAgents, index: Index, now: Instant) -> None:
    RUN_REQUESTS.put(branch, fact.item, RunRequest(fact.by, at=now), index)


FOLDS = (FactFold(KeptResultDiscarded, _fold_discarded), FactFold(RevertGivenToAgents, _fold_given))
LOG_DESCRIPTIONS = (
    LogDescription(
        KeptResultDiscarded, lambda fact, log: f"the script of {log.format_item(fact.item)} is to run again"
    ),
    LogDescription(
        RevertGivenToAgents, lambda fact, log: f"{fact.by.login} gave the revert {log.format_item(fact.item)} to agents"
    ),
)
