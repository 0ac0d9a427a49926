"""Admits a person's request for a repair, whether a command, feedback or feedback on a plan has made it."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.claims.hold_facts import QuestionAnswered, StopLifted
from bot.features.agents.claims.messages import PlanStillStopped
from bot.features.agents.claims.of_repairs.counting import build_count_facts, reset_count_for_request
from bot.features.agents.claims.of_repairs.facts import RepairsRecounted
from bot.features.agents.repairs.hold_lifting import lift_holds_for_repair_request
from bot.features.agents.repairs.messages import (
    FeedbackNoted,
    RepairStopsMerge,
    RepairWaits,
)
from bot.features.agents.repairs.script_reruns import (
    give_revert_to_agents,
)
from bot.features.agents.repairs.tracking import list_repair_read_keys
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
)
from bot.orchestrator.inputs.situation import Situation
from bot.record.message import Message
from bot.state.feature_tables.attempts import AGENT_RUNS, BUDGET_EXHAUSTED_NEEDS, find_intervention_reason
from bot.state.feature_tables.holds import QuestionAnswer
from bot.state.feature_tables.merges import is_awaiting_merge
from bot.state.feature_tables.pin_test_installs import has_failed_with_pins
from bot.state.feature_tables.repair_causes import find_issue_for_repair, list_postponed_requests
from bot.state.feature_tables.repairs import RepairReason, RepairState
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.work.graph import find_reachable
from bot.work.status import build_work_for_readers
from bot.work.stops import find_stopped_plan, has_own_stop


def is_agent_at_work(issue: IssueId, state: State) -> bool:
    run = AGENT_RUNS.of(state).get(issue)
    return run is not None and run.is_running and not run.is_scripted


def build_feedback_reply(issue: IssueId, state: State) -> FeedbackNoted:
    """Return the reply that says when an agent gets the feedback on ``issue``."""
    if not is_agent_at_work(issue, state):
        return FeedbackNoted(issue, is_at_work=False)
    run = AGENT_RUNS.of(state)[issue]
    has_only_dependency_changed = run.attempts[-1].repairs == (RepairReason.DEPENDENCY_CHANGED,)
    tries_pins = run.pull is not None and has_failed_with_pins(run.pull, state)
    return FeedbackNoted(issue, is_at_work=True, is_being_tested=has_only_dependency_changed and not tries_pins)


def admit_request(
    pull: IssueId, repair: RepairState, situation: Situation, *, login: str, readers: RepoId | None
) -> CommandAnswer:
    """Store ``repair``, whose last request the person ``login`` has just made in the repository ``readers``.

    That resets the count of repairs, and ends the issue's waits for a person unless its time or money is used up.
    """
    state = situation.known
    request = repair.requests[-1]
    named_issue = request.issue
    count_facts = build_count_facts(reset_count_for_request(repair), pull, state)
    issue = find_issue_for_repair(pull, state)
    if named_issue and named_issue != issue:
        count_facts += (RepairsRecounted(named_issue, 0),)
        if issue and has_own_stop(issue, state):  # A stop of the pull request is stored there.
            count_facts += (StopLifted(issue),)
        issue = named_issue
    reply: Message | None = RepairStopsMerge() if is_awaiting_merge(pull, state) else None
    if issue is None or issue.repo != pull.repo:  # The person's rights there are not known.
        return CommandAnswer(reply, count_facts)
    if issue == pull and find_intervention_reason(issue, state) in BUDGET_EXHAUSTED_NEEDS:
        # No plain comment answers on a person's pull request, so the request does.
        return CommandAnswer(reply, (*count_facts, QuestionAnswered(pull, QuestionAnswer(login, situation.now))))
    if request.by and (given := give_revert_to_agents(issue, request.by, state)):
        count_facts = (*given, *count_facts)
        situation = situation.with_facts_applied(given)
    with_request = situation.with_facts_applied(count_facts).known
    if is_agent_at_work(issue, state) and request not in list_postponed_requests(pull, issue, with_request):
        reply = reply or build_feedback_reply(issue, state)
    answer = end_waits(issue, reply, situation, login=login, readers=readers)
    return replace(answer, facts=(*count_facts, *answer.facts))


def end_waits(
    issue: IssueId, reply: Message | None, situation: Situation, *, login: str, readers: RepoId | None
) -> CommandAnswer:
    """End the waits of ``issue``, since ``login`` has said what to do. A wait that stays replaces ``reply``."""
    state = situation.known
    if find_intervention_reason(issue, state) in BUDGET_EXHAUSTED_NEEDS:
        return CommandAnswer(RepairWaits(issue))
    is_stopped = find_stopped_plan(issue, build_work_for_readers(state, readers)) is not None
    lift_facts = tuple(lift_holds_for_repair_request(issue, login, state, situation.now))
    return CommandAnswer(PlanStillStopped(issue) if is_stopped else reply, lift_facts)


def list_request_read_keys(item: IssueId, pull: IssueId, state: State) -> Iterator[str]:
    """Yield the state keys that a request to repair ``pull`` reads, if it names ``item``."""
    yield from list_repair_read_keys(pull, state)
    if issue := find_issue_for_repair(pull, state):
        work = build_work_for_readers(state, None)
        for part in (item, issue):
            yield from map(make_item_key, find_reachable(part, work.find_containing_items))
