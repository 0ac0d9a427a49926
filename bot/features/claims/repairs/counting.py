"""Which repairs count against the limit: those that failed. Pure.

Each repair is counted when it begins, and taken out of the count once it has proved to be a success. Without a
person that cannot go on for ever:

- A repair that an agent asked for always counts, as does one for failed checks.
- Any other is excused only after a new commit. The next one needs a person's request, or a change of the base.
- Green checks and a fixed base reset the count, but only ``MOST_RESETS`` times.
"""

from bot.features.claims.repairs.facts import RepairNoted, TurnsRecounted
from bot.frozen import dataclass, replace
from bot.record.kind import Fact
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.repairs import (
    Flaw,
    RepairState,
    find_issue_for_repair,
    get_repair_state,
    has_unrepaired_cause,
    list_open_repair_requests,
    list_repair_causes,
)
from bot.state.feature_tables.runs import (
    has_passed_all_checks,
    list_failed_head_runs,
    list_head_runs,
)
from bot.state.model import State
from bot.vocabulary import IssueId

MOST_RESETS = 10
"""Between two requests of a person."""


@dataclass(frozen=True, slots=True)
class Count:
    """How many repairs count: in ``repair`` for all agents, and in ``turns`` for the lower limit of runners."""

    repair: RepairState
    turns: int


def count_new_repair(repair: RepairState, pull: IssueId, state: State) -> RepairState:
    """Count a repair that begins, and note what would prove its success."""
    has_failed_checks = any(cause.flaw is Flaw.FAILED for cause in list_repair_causes(pull, state))
    is_agents_request = any(request.by_agent for request in list_open_repair_requests(pull, state))
    is_excusable = not (has_failed_checks or is_agents_request)
    failed_checks = {run.workflow for run in list_failed_head_runs(pull, state)}
    return replace(
        repair,
        attempts=repair.attempts + 1,
        excusable_after=state.heads.get(pull) if is_excusable else None,
        failed_checks=tuple(sorted(failed_checks.union(repair.failed_checks))),
    )


def count_failures(pull: IssueId, state: State) -> Count:
    """Return the count without the repairs that have succeeded since it was stored."""
    repair = get_repair_state(pull, state)
    item = find_issue_for_repair(pull, state)
    run = AGENT_RUNS.of(state).get(item) if item else None
    turns = run.used.turns if run else 0
    if run and run.is_running:  # A turn is counted at its end.
        return Count(repair, turns)
    went_green = bool(repair.failed_checks) and have_checks_recovered(pull, state)
    may_reset = bool(repair.attempts or turns) and repair.resets < MOST_RESETS
    if may_reset and (went_green or _is_base_newly_fixed(pull, state)):
        return _reset(repair, resets=repair.resets + 1)
    has_new_commit = repair.excusable_after not in (None, state.heads.get(pull))
    if has_new_commit and not has_unrepaired_cause(pull, state):
        excused = replace(repair, attempts=max(0, repair.attempts - 1), excusable_after=None)
        return Count(excused, max(0, turns - 1))
    return Count(repair, turns)


def count_from_request(repair: RepairState) -> Count:
    """Return the count after a person has asked for a repair."""
    return _reset(repair, resets=0)


def _reset(repair: RepairState, resets: int) -> Count:
    fresh = replace(repair, attempts=0, excusable_after=None, failed_checks=(), resets=resets)
    return Count(fresh, turns=0)


def have_checks_recovered(pull: IssueId, state: State) -> bool:
    """Whether all checks that repairs began with pass. A quick check that passes says nothing of a slow one."""
    awaited = set(get_repair_state(pull, state).failed_checks)
    reported = {run.workflow for run in list_head_runs(pull, state)}
    return not awaited or (has_passed_all_checks(pull, state) and awaited <= reported)


def _is_base_newly_fixed(pull: IssueId, state: State) -> bool:
    """Whether a failure has turned out to be the base's, so that earlier repairs could not succeed."""
    handed = get_repair_state(pull, state).handed
    return any(
        cause.flaw is Flaw.BASE_FIXED and cause.key not in handed
        for cause in list_repair_causes(pull, state)
    )


def store_count(count: Count, pull: IssueId, state: State) -> tuple[Fact, ...]:
    """Return the facts that store ``count``, as far as it is new."""
    facts: list[Fact] = []
    if count.repair != get_repair_state(pull, state):
        facts.append(RepairNoted(pull, count.repair))
    item = find_issue_for_repair(pull, state)
    if item and (run := AGENT_RUNS.of(state).get(item)) and run.used.turns != count.turns:
        facts.append(TurnsRecounted(item, count.turns))
    return tuple(facts)
