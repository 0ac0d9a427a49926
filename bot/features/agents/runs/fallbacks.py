"""Decides when a profile's fallback continues its work at an issue. This module does no IO.

A *chain* is a runner's profile, followed by its fallback, by that one's fallback, and so on. No hand-over is stored:
each start finds the profile anew, so an issue never waits for a fallback that was removed or cannot run.
"""

from collections.abc import Callable, Sequence

from bot.basics.vocabulary import Instant
from bot.features.agents.runs.bookings.limits import ProfileBudget, build_budget
from bot.record.clients import AgentAttemptEnding
from bot.state.feature_tables.attempts import AGENT_RUNS, InterventionReason, Run
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.model import State

USED_UP_LIMITS = (
    InterventionReason.ATTEMPTS,
    InterventionReason.REPAIRS,
    InterventionReason.MINUTES,
    InterventionReason.DOLLARS,
)
"""The needs for a person that a fallback puts off, since it has limits of its own."""
_BRIEF_PAUSES = (AgentAttemptEnding.AGENT_FAILED, AgentAttemptEnding.SIGNING)
_ENDINGS_BEFORE_GIVING_UP = (AgentAttemptEnding.NO_CHANGE, AgentAttemptEnding.TESTS_FAILED)


def choose_profile(
    run: Run, chain: Sequence[ProfileBudget], can_work: Callable[[str], bool], *, is_repair: bool
) -> str:
    """Return the profile of ``chain`` that makes the next attempt of ``run``, or that asks a person."""
    names = [budget.profile for budget in chain]
    last = run.attempts[-1].profile if run.attempts else ""
    is_own_work = last == names[0] or (last in names and names[0] in run.chain)
    if not is_own_work:
        return names[0]
    position = names.index(last)
    need = chain[position].find_need_for_person(run, is_repair=is_repair)
    # A pause or a daily limit of the first profile hands nothing over.
    can_stay = position == 0 or can_work(last)
    if need and need not in USED_UP_LIMITS:
        return names[0]
    if need or _is_stuck(run) or not can_stay:
        for budget in chain[position + 1 :]:
            if _has_limits_left(budget, run, is_repair=is_repair) and can_work(budget.profile):
                return budget.profile
    return last if can_stay else names[0]


def _is_stuck(run: Run) -> bool:
    """Return whether the last agent has no quota, has looped, or has changed nothing at its second chance."""
    *earlier, last = run.attempts
    if last.ending is AgentAttemptEnding.NO_CHANGE and earlier:
        return earlier[-1].profile == last.profile and earlier[-1].ending in _ENDINGS_BEFORE_GIVING_UP
    return last.ending in (AgentAttemptEnding.QUOTA, AgentAttemptEnding.LOOPED)


def _has_limits_left(budget: ProfileBudget, run: Run, *, is_repair: bool) -> bool:
    own_run = run.continue_with(budget.profile, (run.attempts[-1].profile, budget.profile))
    return budget.find_need_for_person(own_run, is_repair=is_repair) is None


def can_run_soon(budget: ProfileBudget, runner: str) -> bool:
    """Return whether the profile can start on ``runner`` now, or after a wait that is usually short."""
    if budget.pause and budget.pause.cause not in _BRIEF_PAUSES:
        return False
    return bool(budget.limits["slots"]) and not (budget.exhausted_daily_limit or budget.find_backoff(runner, None))


def has_free_slot(budget: ProfileBudget, runner: str) -> bool:
    """Return whether a fallback may fill one more of the slots of ``runner``."""
    return sum(booking.runner == runner for booking in budget.account.running) < budget.limits["slots"]


def has_fallback(booking: AttemptBooking, state: State, now: Instant) -> bool:
    """Return whether another profile could go on after the running attempt of ``booking``."""
    run = AGENT_RUNS.of(state)[booking.item]
    later = run.chain[run.chain.index(run.attempts[-1].profile) + 1 :] if run.chain else ()
    budgets = (build_budget(profile, state, now) for profile in later)
    return any(
        can_run_soon(budget, booking.runner) and _has_limits_left(budget, run, is_repair=booking.is_repair)
        for budget in budgets
    )
