"""``runs.list``: the profiles with their limits and use, and the runs of open issues."""

from collections.abc import Mapping

from bot.api.caller import Caller
from bot.errors import UserMistake
from bot.features.claims.runs import arguments as types
from bot.features.claims.runs.limits import budget_of
from bot.features.claims.runs.service.units import limits_of
from bot.messaging.events.formats import timestamp
from bot.messaging.tokens import OPERATOR
from bot.record.clients import AttemptEnding
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    MICROS_PER_DOLLAR,
    PROFILE_ACCOUNTS,
    LimitSettings,
    Run,
    find_booking,
    find_intervention_reason,
    get_usage_today,
)
from bot.vocabulary import IssueId
from bot.work.status import is_workable

_NEAREST_ENDINGS = {
    AttemptEnding.REFUSED: AttemptEnding.TESTS_FAILED,
    AttemptEnding.SIGNING: AttemptEnding.PUSH_FAILED,
    AttemptEnding.AGENT_FAILED: AttemptEnding.CRASHED,
    AttemptEnding.BASE_FAILED: AttemptEnding.TESTS_FAILED,
}
"""Older runners cannot read a listing with an ending that they do not know."""


def listing(
    caller: Caller, asked: types.List, declared: Mapping[str, LimitSettings]
) -> types.Listing:
    """An agent sees its own profile and runs. An issue that was stopped before any attempt is of no profile."""
    state = caller.state
    known = AGENT_RUNS.of(caller.state)
    names = (
        sorted({*PROFILE_ACCOUNTS.of(state), *declared})
        if caller.grant == OPERATOR
        else [caller.holder.agent]
    )
    runs = (
        _run_row(caller, item, run)
        for item in sorted(item for item in known if is_workable(item, state))
        if item.repo in caller.sees and (run := known[item])
        if (
            run.attempts[-1].profile in names
            if run.attempts
            else find_intervention_reason(item, state)
        )
    )
    ended = (name for name in asked.workspaces if _has_ended(caller, name))
    profiles = tuple(profile_row(caller, name, declared.get(name)) for name in names)
    return types.Listing(profiles, (*runs,), (*ended,))


def _has_ended(caller: Caller, name: str) -> bool:
    try:
        return not is_workable(caller.item(name), caller.state)
    except UserMistake:  # deleted or hidden
        return True


def profile_row(caller: Caller, name: str, declared: LimitSettings | None) -> types.ProfileRow:
    budget = budget_of(name, caller.state, caller.ports.now(), declared)
    pause = budget.pause
    running = budget.account.running
    today = get_usage_today(budget.account, budget.now)
    return types.ProfileRow(
        name=name,
        limits=limits_of(budget.limits),
        running=len(running),
        paused=str(pause.cause or "paused") if pause else None,
        paused_until=timestamp(pause.until) if pause and pause.until else None,
        attempts=today.attempts + len(running),
        seconds=(today.time + sum(booking.time for booking in running)) / 1000,
        dollars=(today.cost + sum(booking.cost or 0 for booking in running)) / MICROS_PER_DOLLAR,
    )


def _run_row(caller: Caller, item: IssueId, run: Run) -> types.RunRow:
    last = run.attempts[-1] if run.attempts else None
    need = find_intervention_reason(item, caller.state)
    booking = find_booking(last.profile, last.token, caller.state) if last else None
    total = run.total + booking.usage if booking else run.total
    shown = run.pull if run.pull and run.pull.repo in caller.sees else None
    ending = last.ending if last else None
    return types.RunRow(
        item=str(caller.name(item)),
        profile=last.profile if last else "",
        slot=booking.slot if booking else None,
        attempts=total.attempts,
        turns=total.turns,
        seconds=total.time / 1000,
        dollars=total.cost / MICROS_PER_DOLLAR,
        ending=_NEAREST_ENDINGS.get(ending, ending) if ending else None,
        exact_ending=ending.value if ending else None,
        needs=need.value if need else None,
        pull_request=str(caller.name(shown)) if shown else None,
    )
