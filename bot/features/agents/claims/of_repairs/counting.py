"""Decides which repairs count against the limit: those that failed. The functions are pure.

Each repair is counted when it begins, and taken out of the count once it has proved to be a success. These
rules keep that from going on for ever without a person:

- A repair that an agent asked for always counts, as does one for failed checks.
- Any other is excused only after a new commit. The next one needs a person's request, or a change of the base.
- Green checks and a fixed base reset the count, but only ``MAX_COUNT_RESETS`` times.
"""

from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId
from bot.features.agents.claims.of_repairs.facts import RepairNoted, RepairsRecounted
from bot.record.kind import Fact
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.ci_runs import has_passed_all_checks, list_failed_head_runs, list_head_runs
from bot.state.feature_tables.repair_causes import (
    find_issue_for_repair,
    has_unrepaired_cause,
    list_open_repair_requests,
    list_repair_causes,
)
from bot.state.feature_tables.repairs import RepairReason, RepairState, get_repair_state
from bot.state.model import State

MAX_COUNT_RESETS = 10
"""How often the count of repairs may be reset automatically between two requests of a person."""


class Count(Record):
    """The number of repairs of a pull request that count against the limits."""

    repair: RepairState
    """The pull request's repair record, whose ``attempts`` count against the limit for all agents."""
    counted_repairs: int
    """The number of repairs that count against the lower limit for runners."""


def count_new_repair(repair: RepairState, pull: IssueId, state: State) -> RepairState:
    """Return ``repair`` with one more attempt counted, and with a record of what would prove that attempt's success."""
    has_failed_checks = any(cause.flaw is RepairReason.FAILED for cause in list_repair_causes(pull, state))
    is_agents_request = any(request.by_agent for request in list_open_repair_requests(pull, state))
    is_excusable = not (has_failed_checks or is_agents_request)
    failed_checks = {run.workflow for run in list_failed_head_runs(pull, state)}
    return replace(
        repair,
        attempts=repair.attempts + 1,
        excusable_after=state.head_commits.get(pull) if is_excusable else None,
        failed_checks=tuple(sorted(failed_checks.union(repair.failed_checks))),
    )


def count_failed_repairs(pull: IssueId, state: State) -> Count:
    """Return the count of the repairs of ``pull``, less those that have succeeded since the count was stored."""
    repair = get_repair_state(pull, state)
    item = find_issue_for_repair(pull, state)
    agent_run = AGENT_RUNS.of(state).get(item) if item else None
    counted_repairs = agent_run.used.repairs if agent_run else 0
    if agent_run and agent_run.is_running:  # A repair is counted at its end.
        return Count(repair, counted_repairs)
    went_green = bool(repair.failed_checks) and have_checks_recovered(pull, state)
    may_reset = bool(repair.attempts or counted_repairs) and repair.resets < MAX_COUNT_RESETS
    if may_reset and (went_green or _is_base_newly_fixed(pull, state)):
        return _reset_count(repair, resets=repair.resets + 1)
    has_new_commit = repair.excusable_after not in (None, state.head_commits.get(pull))
    if has_new_commit and not has_unrepaired_cause(pull, state):
        excused = replace(repair, attempts=max(0, repair.attempts - 1), excusable_after=None)
        return Count(excused, max(0, counted_repairs - 1))
    return Count(repair, counted_repairs)


def reset_count_for_request(repair: RepairState) -> Count:
    """Return the count of repairs after a person has asked for a repair, which starts again at zero."""
    return _reset_count(repair, resets=0)


def _reset_count(repair: RepairState, resets: int) -> Count:
    fresh = replace(repair, attempts=0, excusable_after=None, failed_checks=(), resets=resets)
    return Count(fresh, counted_repairs=0)


def have_checks_recovered(pull: IssueId, state: State) -> bool:
    """Return whether all checks that were failing when the repairs began pass now.

    Each of them must have reported, since a quick check that passes says nothing about a slow one.
    """
    awaited = set(get_repair_state(pull, state).failed_checks)
    reported = {run.workflow for run in list_head_runs(pull, state)}
    return not awaited or (has_passed_all_checks(pull, state) and awaited <= reported)


def _is_base_newly_fixed(pull: IssueId, state: State) -> bool:
    """Return whether a failure has newly turned out to be the base's, so that earlier repairs could not succeed."""
    handed_causes = get_repair_state(pull, state).handed
    return any(
        cause.flaw is RepairReason.BASE_FIXED and cause.key not in handed_causes
        for cause in list_repair_causes(pull, state)
    )


def build_count_facts(count: Count, pull: IssueId, state: State) -> tuple[Fact, ...]:
    """Return the facts that store ``count``, as far as it differs from the state."""
    facts: list[Fact] = []
    if count.repair != get_repair_state(pull, state):
        facts.append(RepairNoted(pull, count.repair))
    item = find_issue_for_repair(pull, state)
    if item and (agent_run := AGENT_RUNS.of(state).get(item)) and agent_run.used.repairs != count.counted_repairs:
        facts.append(RepairsRecounted(item, count.counted_repairs))
    return tuple(facts)
