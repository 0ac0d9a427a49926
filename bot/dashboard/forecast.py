"""When the work of a master issue will be done, and how it went so far. Pure.

An item belongs to the scope from the day when it was opened. The date of its link would not do: an imported link has
that of the last change to its text, and people who begin with ecos link many old items in one day.
"""

from bisect import bisect_right
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from functools import lru_cache
from graphlib import CycleError, TopologicalSorter
from typing import NamedTuple

from bot.dashboard.bootstrap import (
    HORIZON,
    LEAST_DAYS,
    LEAST_WEEKS,
    WINDOW,
    Days,
    Pace,
    Refusal,
    count_periods,
    days_until,
    pace_at,
)
from bot.dashboard.translation import Translations, message
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_day
from bot.vocabulary import DAY, FOREVER, Instant, IssueId, ItemState, Language
from bot.work.activity import (
    DORMANT_AFTER_WEEKS,
    Liveness,
    assess_activity,
    find_closed_parts_of_dropped_items,
)
from bot.work.plan import (
    combine_final_statuses,
    compute_progress,
    find_contained_work,
    has_own_work_items,
    list_open_tasks,
)
from bot.work.reasons import Status
from bot.work.status import Work

Waits = dict[IssueId, dict[IssueId, bool]]
"""For each item, the open ones that it waits for: true for a blocker, false for a part."""
LEAST_PERIODS = 2
"""Past forecasts that overlap hold or fail together, so a record needs some that do not."""
_SUNDAY = 3
"""The first one of 1970."""


@dataclass(frozen=True, slots=True)
class Forecast:
    """``p50`` and ``p85`` are both days or both absent. ``held`` of ``past`` earlier forecasts met their P85.

    Plain text: ``summary`` is one sentence with ``p85``, or why there is none. ``details`` say what it rests on.
    ``record`` says how often earlier forecasts held, and is empty without dates. ``so_far``: the pace, if it is too
    early for a date. ``obstacle``: in a few words, what keeps the plan from ending at any pace.
    """

    summary: str
    p50: Instant | None = None
    p85: Instant | None = None
    record: str = ""
    details: tuple[str, ...] = ()
    past: int = 0
    held: int = 0
    so_far: str = ""
    obstacle: str = ""


@dataclass(frozen=True, slots=True)
class Count:
    """How many pieces of work were done at ``end``, and how many there were."""

    end: Instant
    done: int
    total: int


class History(NamedTuple):
    """Ascending days on which items were opened, finished, and dropped. ``kept``: opened, and not dropped since."""

    opened: tuple[int, ...]
    finished: tuple[int, ...]
    dropped: tuple[int, ...]
    kept: tuple[int, ...]

    def at(self, end: int) -> tuple[int, int]:
        """Done and total at the end of a day, as a roll-up counts them."""
        total = bisect_right(self.opened, end) - bisect_right(self.dropped, end)
        return bisect_right(self.finished, end), total


class Chains(NamedTuple):
    """The most items that wait for one another in turn, among the open ones and among the finished ones."""

    left: int
    finished: int


class Past(NamedTuple):
    """A forecast from the day ``made``, that ``size`` more items would be finished by the day ``due``."""

    made: int
    size: int
    due: int
    held: bool


def forecast(
    master: IssueId,
    audience: Audience,
    language: Language = Language.ENGLISH,
    *,
    with_record: bool = True,
) -> Forecast:
    """The forecast on the day of ``audience.now``, from the items that the audience may see.

    ``with_record`` also tests the method on the past weeks of the plan, which takes most of the time.
    """
    say = Translations(language).gettext
    if not audience.is_open(master):
        return Forecast(say(message("This plan is closed.")))
    work = audience.work
    inside = find_contained_work(master, work)
    plans = [master, *(item for item in inside if has_own_work_items(item, work))]
    items = {item for plan in plans for item in compute_progress(plan, work).items} - {master}
    left = set(filter(work.is_open, items))
    items |= find_closed_parts_of_dropped_items(items, work)
    unticked = [task for tasks in list_open_tasks(master, work).values() for task in tasks]
    required = {work.resolve_duplicate(item) for task in unticked for item in task.requires}
    required.update(blocker.item for blocker in work.find_blockers(master))
    waits = _waits({*left, *filter(work.is_open, required)}, audience)
    required.update(blocker.item for item in waits for blocker in work.find_blockers(item))
    if dropped := [item for item in required if work.get_final_status(item) is Status.DROPPED]:
        name = {"item": audience.render_short_name(min(dropped))}
        return Forecast(say(_DROPPED) % name, obstacle=say(message("waits for dropped work")))
    if stuck := [item for item in (master, *waits) if work.list_unresolved_references(item)]:
        name = {"item": audience.render_short_name(min(stuck))}
        return Forecast(say(_UNRESOLVED) % name, obstacle=say(message("waits for an unknown item")))
    if not left and not unticked:
        return Forecast(say(message("No work is open.")))
    if assess_activity(master, work).liveness is Liveness.DORMANT:
        return Forecast(say(_DORMANT) % _LIMITS, obstacle=say(message("dormant")))
    try:
        chains = Chains(_longest_chain(waits), _longest_finished_chain(items, work))
    except CycleError:
        return Forecast(say(message("No date yet: items wait for one another in a cycle.")))
    counts = len(left), len(unticked), len(waits.keys() - inside.keys() - left - {master})
    history = _history(zip(items), audience)
    result = _forecast(history, work.today, counts, chains, language)
    if with_record and result.p85:
        result = _with_record(result, history, work.today, language)
    if not (deeper := items - compute_progress(master, work).items):
        return result
    note = say(_DEEPER) % {"open": len(deeper & left), "closed": len(deeper - left)}
    return replace(result, details=(*result.details, note))


def trend(master: IssueId, audience: Audience, weeks: int = 12) -> list[Count]:
    """The last ``weeks`` weeks, oldest first; the last one ends now."""
    now = audience.now or audience.state.recorded_at
    ends = (Instant(now - 7 * DAY * back) for back in reversed(range(weeks)))
    return counts_at(ends, master, audience)


def counts_at(ends: Iterable[Instant], master: IssueId, audience: Audience) -> list[Count]:
    """The progress at the end of each of these days. Checklists have no dates, and count as they are today."""
    found = compute_progress(master, audience.work)
    pieces = (one.items for one in found.pieces if one.items)
    tasks = found.tasks
    history = _history(pieces, audience)
    ticked = sum(bool(task.ticked) for task in tasks)
    counts = ((end, *history.at(end // DAY)) for end in ends)
    return [Count(end, done + ticked, total + len(tasks)) for end, done, total in counts]


def past_forecasts(history: History, today: int) -> Iterator[Past]:
    """One for each Sunday of the window: when four weeks' worth of the items then open would be finished.

    Only those whose P85 has passed: counting early successes before the failures are known would flatter the record.
    """
    last = today - (today - _SUNDAY) % 7
    for made in range(last - 7 * WINDOW, last, 7):
        done = bisect_right(history.finished, made)
        (closed, total) = history.at(made)
        if not done or closed >= total:
            continue
        pace = count_periods(made, history.finished)
        recent = pace.done[-WINDOW:]
        size = min(total - closed, max(1, 4 * sum(recent) // len(recent)))
        days = days_until(size, pace)
        if isinstance(days, Days) and (due := made + days.p85) < today:
            yield Past(made, size, due, bisect_right(history.finished, due) >= done + size)


def _history(pieces: Iterable[tuple[IssueId, ...]], audience: Audience) -> History:
    """Each of ``pieces`` begins with its first item, and ends with its last."""
    state = audience.state
    work = audience.work
    lists = [list[int]() for _ in History._fields]
    opened, finished, dropped, kept = lists
    for items in pieces:
        began = FOREVER
        ended = Instant(0)
        is_open = False
        for one in items:
            known = state.items[one]
            began = min(began, known.created_at)
            ended = max(ended, state.since.get(one, known.updated_at))
            is_open |= known.state is ItemState.OPEN
        opened.append(began // DAY)
        if combine_final_statuses(items, work) is Status.DROPPED:
            dropped.append(ended // DAY)
            continue
        if not is_open:
            finished.append(ended // DAY)
        kept.append(opened[-1])
    return History(*(tuple(sorted(days)) for days in lists))


def _waits(left: set[IssueId], audience: Audience) -> Waits:
    """For the items of ``left``, and for what they wait for in turn."""
    waits: Waits = {}
    unseen = list(left)
    work = audience.work
    while unseen:
        item = unseen.pop()
        if item not in waits:
            blockers = {one.item for one in work.find_blockers(item)}
            waits[item] = {one: one in blockers for one in work.list_awaited_items(item)}
            unseen += waits[item]
    return waits


def _longest_chain(waits: Waits) -> int:
    """An item can end together with its last part. Raises CycleError."""
    lengths: dict[IssueId, int] = {}
    waiting = {item: awaited for item, awaited in waits.items() if awaited}
    for item in TopologicalSorter(waiting).static_order():
        candidates = (lengths[other] + is_blocker for other, is_blocker in waits[item].items())
        lengths[item] = max(candidates, default=1)
    return max(lengths.values(), default=1)


def _longest_finished_chain(items: Iterable[IssueId], work: Work) -> int:
    """Return the most ``items`` that were finished in turn, each after one that it depends on."""
    finished = (item for item in items if work.get_final_status(item) is Status.DONE)
    lengths: dict[IssueId, int] = {}
    for item in sorted(finished, key=lambda item: (work.state.since.get(item, 0), item)):
        earlier = (
            lengths.get(dependency.item, 0) for dependency in work.find_direct_dependencies(item)
        )
        lengths[item] = 1 + max(earlier, default=0)
    return max(lengths.values(), default=0)


@lru_cache(maxsize=1024)
def _forecast(
    history: History, today: int, counts: tuple[int, int, int], chains: Chains, language: Language
) -> Forecast:
    """``counts``: open items, unticked tasks, and blockers outside the work."""
    say = Translations(language).gettext
    pace = pace_at(today, history.finished, history.kept)
    # Agents may finish several steps of a chain in a day, which matters if the plan takes only days.
    steps_a_day = max(1, chains.finished / len(set(history.finished))) if pace.is_daily else 1
    estimate = days_until(sum(counts), pace, chains.left / steps_a_day)
    details = tuple(say(text) % values for text, values in _basis(pace, counts, chains.left))
    if isinstance(estimate, Refusal):
        reason = say(_REASONS[estimate]) % _LIMITS
        if estimate is Refusal.LITTLE_HISTORY and (so_far := _so_far(history, today, language)):
            summary = say(message("Too early for a date: %(pace)s.")) % {"pace": so_far}
            return Forecast(summary, details=(*details, reason), so_far=so_far)
        return Forecast(reason, details=details)
    p50, p85 = (Instant((today + days) * DAY) for days in estimate)
    dates = {"early": format_day(p50), "late": format_day(p85)}
    return Forecast(say(_LIKELY) % dates, p50, p85, details=(say(_CHANCES) % dates, *details))


@lru_cache(maxsize=1024)
def _with_record(made: Forecast, history: History, today: int, language: Language) -> Forecast:
    say = Translations(language).gettext
    past = list(past_forecasts(history, today))
    held = sum(one.held for one in past)
    enough = _apart(past) >= LEAST_PERIODS
    record = say(_RECORD) % {"held": held, "past": len(past)} if enough else say(_NO_RECORD)
    return replace(made, record=record, past=len(past), held=held)


_LIKELY = message("Likely done by %(late)s.")
_CHANCES = message("The chance is 50\u00a0%% by %(early)s, and 85\u00a0%% by %(late)s.")
_RECORD = message("Tried on this plan's past, %(held)s of %(past)s four-week forecasts held.")
_NO_RECORD = message("This plan's past is too short to check the forecast against.")
_DEEPER = message(
    "Unlike the progress bar, this counts sub-items: %(open)s open, %(closed)s closed."
)
_DROPPED = message("No date: this plan waits for %(item)s, which was dropped.")
_UNRESOLVED = message("No date: %(item)s waits for something that ecos cannot find or show here.")
_DORMANT = message(
    "No date: this plan is dormant. Nothing was finished, started or added in %(idle)s weeks."
)
_REASONS = {
    Refusal.IDLE: message("No date yet: nothing was finished in the last %(idle)s weeks."),
    Refusal.LITTLE_HISTORY: message(
        "No date yet: it takes finished items on %(days)s different days of the last %(weeks)s weeks."
    ),
    Refusal.OUTGROWN: message("No date yet: work is added at least as fast as it is finished."),
    Refusal.TOO_FAR: message("No date yet: at this pace it may take more than %(years)s years."),
}
_LIMITS = {
    "idle": DORMANT_AFTER_WEEKS,
    "days": LEAST_DAYS,
    "weeks": LEAST_WEEKS,
    "years": HORIZON // 52,
}
_LEFT = (
    message("Open items: %(count)s."),
    message("Tasks without an issue: %(count)s."),
    message("Blockers outside the plan: %(count)s."),
)


def _so_far(history: History, today: int, language: Language) -> str:
    """From the window's first finished item until today; empty if it has none."""
    if not (recent := [one for one in history.finished if today - 7 * WINDOW < one <= today]):
        return ""
    days = today - recent[0] + 1
    one = message("%(done)s finished in 1 day")
    many = message("%(done)s finished in %(days)s days")
    return Translations(language).gettext(many if days > 1 else one) % {
        "done": len(recent),
        "days": days,
    }


def _basis(
    pace: Pace, counts: tuple[int, int, int], chain: int
) -> Iterator[tuple[str, dict[str, int]]]:
    """Texts, with their values."""
    yield from ((text, {"count": one}) for text, one in zip(_LEFT, counts, strict=True) if one)
    window = pace.window
    values = {"count": len(window.done), "done": sum(window.done), "added": sum(window.added)}
    if pace.is_daily:
        yield message("In the last %(count)s days: %(done)s finished, %(added)s added."), values
    elif len(window.done) > 1:
        yield message("In the last %(count)s weeks: %(done)s finished, %(added)s added."), values
    if chain > 1:
        yield message("%(count)s items must be finished one after another."), {"count": chain}


def _apart(past: list[Past]) -> int:
    """The most forecasts whose periods do not overlap."""
    count = free = 0
    for one in sorted(past, key=lambda one: one.due):
        if one.made >= free:
            count = count + 1
            free = one.due
    return count
