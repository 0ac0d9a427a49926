"""Says where a merge would stop, as far as that is known before it begins. Pure.

It has no rules about checks, pins or dependents: it asks the functions that the merge's own guards ask.
"""

from collections.abc import Mapping, Sequence
from enum import Enum, auto
from typing import Protocol

from bot.features.merging.arguments import CheckSummary
from bot.features.merging.dependencies import map_dependents
from bot.features.merging.dropped_work import list_dropped_issues
from bot.features.merging.listing import MergeListing
from bot.features.merging.selection import LeftOut, is_by_outsider, list_red_prerequisites
from bot.features.merging.whole_plan import judge_left_out_dependent
from bot.orchestrator.inputs.reruns import needs_person_to_rerun
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.ci_runs import list_failed_head_runs
from bot.state.feature_tables.pull_tests import find_pin_stage
from bot.state.model import State
from bot.vocabulary import IssueId, PinStage


class KnownPull(Protocol):
    """What has been read about a pull request."""

    head: str | None
    checks: CheckSummary
    has_conflict: bool


class ForeseenStop(Enum):
    """Why a merge would stop at a pull request."""

    CONFLICT = auto()
    FAILED_CHECK = auto()
    FAILING_PINS = auto()
    RED_PREREQUISITE = auto()
    BEHIND = auto()
    BRANCH_RULES = auto()
    BROKEN_DEPENDENT = auto()


def foresee_stops(
    known: Mapping[IssueId, KnownPull],
    listing: MergeListing | None,
    audience: Audience,
    *,
    taken: Sequence[IssueId],
    left_out: Sequence[LeftOut],
) -> dict[IssueId, ForeseenStop]:
    """Return the stops among ``taken``. What a ``listing`` says is newer than ``known``."""
    stops = {pull: stop for pull in taken if (stop := _find_own_stop(pull, known[pull], listing, audience))}
    broken = {row.pull for row in left_out if row.pull in known and _is_broken(row, known[row.pull], audience.state)}
    if stops or not broken:
        return stops
    dependents = map_dependents([*known], audience)
    return {pull: ForeseenStop.BROKEN_DEPENDENT for pull in taken if dependents[pull] & broken}


def needs_rerun_by_hand(pull: IssueId, known: KnownPull, state: State) -> bool:
    """Return whether a merge would wait for a run of CI that only a person can start."""
    # The commit that moves a pin starts CI by itself.
    if not known.checks.awaits_rerun or find_pin_stage(pull, known.head or "", state) is not None:
        return False
    return any(needs_person_to_rerun(pull, run, state) for run in list_failed_head_runs(pull, state))


def _find_own_stop(
    pull: IssueId, known: KnownPull, listing: MergeListing | None, audience: Audience
) -> ForeseenStop | None:
    mergeable = listing.pulls[pull].mergeable if listing else None
    if mergeable is False or (mergeable is None and known.has_conflict):
        return ForeseenStop.CONFLICT
    if known.checks.failed and not known.checks.awaits_rerun:
        return ForeseenStop.FAILED_CHECK
    if find_pin_stage(pull, known.head or "", audience.state) is PinStage.FAILS:
        return ForeseenStop.FAILING_PINS
    if list_red_prerequisites(pull, audience):
        return ForeseenStop.RED_PREREQUISITE
    merge_state = listing.pulls[pull].mergeable_state if listing else None
    if listing and merge_state == "behind" and pull not in listing.updatable:
        return ForeseenStop.BEHIND
    return ForeseenStop.BRANCH_RULES if known.checks.is_blocked and merge_state in ("blocked", None) else None


def _is_broken(omission: LeftOut, known: KnownPull, state: State) -> bool:
    hold = judge_left_out_dependent(
        omission.pull,
        state,
        has_dropped_work=bool(omission.dropped or list_dropped_issues(omission.pull, state)),
        has_conflict=known.has_conflict,
        failed_checks=tuple(check.name for check in known.checks.failed),
    )
    return hold is not None and not is_by_outsider(omission.pull, state)
