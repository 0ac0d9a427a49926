"""Ends holds without an answer: when their cause is gone, or when a person asks for a repair.

An answer grants an agent run the same time and money again. Lifting a hold does not. The functions are pure.
"""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Instant, IssueId
from bot.features.agents.claims.facts import LapsesCleared, has_lapses
from bot.features.agents.claims.hold_facts import QuestionAnswered, QuestionSettled, StopLifted
from bot.features.agents.claims.of_repairs.counting import have_checks_recovered
from bot.record.kind import Fact
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    BUDGET_EXHAUSTED_NEEDS,
    InterventionReason,
    find_intervention_reason,
)
from bot.state.feature_tables.holds import QuestionAnswer, find_open_question
from bot.state.feature_tables.repair_causes import find_issue_for_repair, list_repair_causes, list_repairable_failures
from bot.state.feature_tables.run_requests import find_script
from bot.state.model import State


def lift_needless_hold(pull: IssueId, state: State) -> tuple[Fact, ...]:
    """Return the facts that withdraw ecos's question about the agent run of the open ``pull``, if its cause is gone."""
    item = find_issue_for_repair(pull, state)
    if item is None or not _is_hold_cause_gone(item, pull, state):
        return ()
    return StopLifted(item), QuestionSettled(item)


def _is_hold_cause_gone(item: IssueId, pull: IssueId, state: State) -> bool:
    need = find_intervention_reason(item, state)
    if need is None or (agent_run := AGENT_RUNS.of(state)[item]).pull != pull:
        return False
    if need is InterventionReason.REJECTED:
        return True
    if find_script(item, state):  # It may have got the issue back since an agent's last attempt.
        agent_run = replace(agent_run, is_scripted=True)
    if need is InterventionReason.REPAIRS and agent_run.most_repairs_used < agent_run.max_repairs:
        return True
    needs_work = list_repair_causes(pull, state) or list_repairable_failures(pull, state)
    is_only_for_repair = need in (InterventionReason.REPAIRS, *BUDGET_EXHAUSTED_NEEDS) or (
        need is InterventionReason.FOREIGN_COMMITS and agent_run.is_scripted
    )
    return is_only_for_repair and not needs_work and have_checks_recovered(pull, state)


def lift_holds_for_repair_request(item: IssueId, login: str, state: State, now: Instant) -> Iterator[Fact]:
    """Yield the facts that end all of the issue's waits for a person, since ``login`` has said what to do."""
    if has_lapses(item, state):
        yield LapsesCleared(item)
    if find_intervention_reason(item, state):
        yield StopLifted(item)
    if find_open_question(item, state):
        yield QuestionAnswered(item, QuestionAnswer(login, now))
