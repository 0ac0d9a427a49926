"""Books a reading on its profile's account, and charges it when it ends. Pure."""

from collections.abc import Iterator

from bot.features.runs.limits import build_budget
from bot.frozen import replace
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.attempts import (
    PROFILE_ACCOUNTS,
    PROFILES_PLACEHOLDER_ITEM,
    LimitSettings,
    ReadingBooking,
    Run,
    Usage,
    get_profile_account,
    get_usage_today,
)
from bot.state.fold.facts import FactFold
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.vocabulary import DAY, Duration, Index, Instant, IssueId

MAX_READING_TIME = Duration(30 * 60_000)
LOG_INTERVAL = Duration(30_000)
"""How much time a reading may use before that is written to the log."""


@kind("reading-start-called")
class ReadingStartCalled(FeatureInbound):
    """A runner asks to begin a reading, with the limits that its profile's file has ``declared``."""

    profile: str
    token: str
    declared: LimitSettings
    item: IssueId = PROFILES_PLACEHOLDER_ITEM


@kind("reading-use-called")
class ReadingUseCalled(FeatureInbound):
    """Reports the time and the cost of a reading so far."""

    profile: str
    token: str
    time: int
    cost: int | None
    has_ended: bool
    item: IssueId = PROFILES_PLACEHOLDER_ITEM


@kind("reading-booked")
class ReadingBooked(Fact):
    """``profile`` has this running reading now, or none. ``charge`` is added to what it has used today."""

    profile: str
    booking: ReadingBooking | None
    charge: Usage = Usage()


def build_lost_reading_call(profile: str, booking: ReadingBooking) -> ReadingUseCalled:
    """Return the call that ends a reading on behalf of a runner that has disappeared."""
    return ReadingUseCalled(profile, booking.token, booking.time, booking.cost, has_ended=True)


def decide_reading(inbound: Inbound, situation: Situation) -> Decision:
    """Book a reading that the limits allow, or record what it has used."""
    match inbound:
        case ReadingStartCalled():
            facts = _decide_start(inbound, situation)
        case ReadingUseCalled():
            facts = _decide_use(inbound, situation.known)
        case _:
            return EMPTY_DECISION
    return Decision((*facts, TerminalCommandAnswered(())))


def _decide_start(call: ReadingStartCalled, situation: Situation) -> tuple[Fact, ...]:
    budget = build_budget(call.profile, situation.known, situation.now, call.declared)
    if budget.account.reading or budget.find_reading_obstacle():
        return ()
    most_time, most_cost = budget.compute_allowance(Run(situation.now))
    most_time = MAX_READING_TIME if most_time is None else min(most_time, MAX_READING_TIME)
    return (ReadingBooked(call.profile, ReadingBooking(call.token, most_time, most_cost)),)


def _decide_use(call: ReadingUseCalled, state: State) -> tuple[Fact, ...]:
    booking = get_profile_account(call.profile, state).reading
    if booking is None or booking.token != call.token:
        return ()
    if not call.has_ended:
        return (ReadingBooked(call.profile, replace(booking, time=call.time, cost=call.cost)),)
    # As in an attempt, an agent that ran and reported no cost is charged its allowance.
    cost = booking.most_cost if call.cost is None and call.time else call.cost
    charge = Usage(attempts=int(call.time > 0), time=call.time, cost=cost or 0)
    return (ReadingBooked(call.profile, None, charge),)


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, ReadingStartCalled | ReadingUseCalled):
        yield make_item_key(PROFILES_PLACEHOLDER_ITEM)


def _store_booking(branch: State, fact: ReadingBooked, index: Index, now: Instant) -> None:
    account = get_profile_account(fact.profile, branch)
    account = replace(
        account,
        reading=fact.booking,
        day=max(account.day, now // DAY),
        today=get_usage_today(account, now) + fact.charge,
    )
    PROFILE_ACCOUNTS.put(branch, fact.profile, account, index)


NEEDS = DecisionNeeds(_list_read_keys)
FOLD = FactFold(ReadingBooked, _store_booking)
LOG_DESCRIPTIONS = (
    LogDescription(ReadingStartCalled, lambda call, log: f"a runner asked to let {call.profile} read code"),
    LogDescription(ReadingUseCalled, lambda call, log: f"{call.profile} has read code for {call.time // 1000} s"),
    LogDescription(
        ReadingBooked, lambda fact, log: f"the reading of {fact.profile} {'runs' if fact.booking else 'is charged'}"
    ),
)
