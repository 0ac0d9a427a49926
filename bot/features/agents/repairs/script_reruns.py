"""Lets a request for a repair run a script again whose issue has no pull request yet. Pure.

Such a script has failed, or its result waits for the approval of a workflow. A revert would only fail again, so the
request gives it to agents.
"""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.agents.claims.hold_facts import QuestionAnswered
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter, name_actor
from bot.record.reverts import REVERT_PROFILE
from bot.record.snapshots import Actor
from bot.state.feature_tables.attempts import AGENT_RUNS, InterventionReason, find_intervention_reason
from bot.state.feature_tables.holds import QuestionAnswer
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS, find_kept_workflows
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest, find_script
from bot.state.model import State


@kind("kept-result-discarded")
class KeptResultDiscarded(Fact):
    """The script's result that a runner keeps for ``item`` is no longer wanted, so the script runs again."""

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        KEPT_WORKFLOWS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the script of {log.format_item(self.item)} is to run again"


@kind("revert-given-to-agents")
class RevertGivenToAgents(Fact):
    """A person has asked for a repair of the revert ``item``, which agents do from now on."""

    item: IssueId
    by: Actor

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        RUN_REQUESTS.put(branch, self.item, RunRequest(self.by, at=now), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.by)} gave the revert {log.format_item(self.item)} to agents"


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
