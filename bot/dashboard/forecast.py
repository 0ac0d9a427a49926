"""Forecasts when the work of a master issue will be done, and counts its past progress. All functions are pure.

An item belongs to the scope from the day when it was opened. The date of its link would not do: an imported
link has that of the last change to its text, and people who begin with ecos link many old items in one day.
"""

from bisect import bisect_right
from collections import Counter
from collections.abc import Iterable, Iterator
from copy import replace
from dataclasses import dataclass
from functools import lru_cache
from graphlib import CycleError, TopologicalSorter
from typing import NamedTuple

from bot.basics.vocabulary import DAY, FOREVER, Instant, IssueId, ItemState, Language
from bot.dashboard.pace_simulation import (
    HORIZON_WEEKS,
    MIN_ACTIVE_DAYS,
    MIN_ACTIVE_WEEKS,
    WINDOW_WEEKS,
    DaysEstimate,
    NoDateReason,
    PaceHistory,
    count_items_per_period,
    estimate_days_left,
    measure_pace,
)
from bot.dashboard.translation import Translations, message
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_day
from bot.work.activity import (
    DORMANT_AFTER_WEEKS,
    PlanLiveness,
    assess_plan_activity,
    find_closed_parts_of_dropped_items,
)
from bot.work.breakdown import Place, place_open_work
from bot.work.count import count_plan
from bot.work.plan import (
    combine_final_statuses,
    compute_progress,
    find_contained_work,
    has_own_work_items,
    list_unticked_tasks_by_plan,
)
from bot.work.reasons import WorkStatus
from bot.work.status import WorkModel

WaitGraph = dict[IssueId, dict[IssueId, bool]]
"""Maps each item to the open items that it waits for. The flag is true for a blocker, and false for a part."""
MIN_INDEPENDENT_BACKTESTS = 2
"""A track record needs this many past forecasts that do not overlap, since overlapping ones hold or fail together."""
_FIRST_SUNDAY = 3
"""The number of the day that is the first Sunday of 1970."""


@dataclass(frozen=True, slots=True)
class Forecast:
    """When a plan will probably be done, or why there is no date. All its strings are plain text."""

    summary: str
    """One sentence that gives ``p85``, or says why there is no date."""
    p50: Instant | None = None
    """The day by which the work is done with a chance of 50 %. It is set exactly if ``p85`` is."""
    p85: Instant | None = None
    """The day by which the work is done with a chance of 85 %."""
    record: str = ""
    """A sentence about how often earlier forecasts held. It is empty if there are no dates."""
    details: tuple[str, ...] = ()
    """Sentences that say what the forecast is based on."""
    past: int = 0
    """The number of earlier forecasts that were tested."""
    held: int = 0
    """How many of the ``past`` forecasts met their P85."""
    so_far: str = ""
    """The pace so far, if it is too early for a date."""
    obstacle: str = ""
    """A few words about what keeps the plan from ending at any pace."""


@dataclass(frozen=True, slots=True)
class Count:
    """How many pieces of work were done at the time ``end``, and how many there were in total."""

    end: Instant
    done: int
    total: int


class WorkHistory(NamedTuple):
    """The days on which the items of a plan were opened, finished and dropped, each in ascending order."""

    opened: tuple[int, ...]
    finished: tuple[int, ...]
    dropped: tuple[int, ...]
    kept: tuple[int, ...]
    """The opening days of the items that have not been dropped since."""

    def count_progress_at(self, end: int) -> tuple[int, int]:
        """Return the numbers of done and of all items at the end of the day ``end``, as a roll-up counts them."""
        total = bisect_right(self.opened, end) - bisect_right(self.dropped, end)
        return bisect_right(self.finished, end), total


class ChainLengths(NamedTuple):
    """The lengths of the longest chains of dependencies among the open items and among the finished items."""

    left: int
    finished: int


class PastForecast(NamedTuple):
    """A backtest: the forecast, as of the day ``made``, that ``size`` more items would be finished by the day
    ``due``.
    """

    made: int
    size: int
    due: int
    held: bool
    """Whether the forecast came true."""


def forecast_completion(
    master: IssueId, audience: Audience, language: Language = Language.ENGLISH, *, with_record: bool = True
) -> Forecast:
    """Forecast when the plan ``master`` will be done, as of ``audience.now``, from the items that the audience may see.

    ``with_record`` also tests the method on the past weeks of the plan, which takes most of the time.
    """
    translate = Translations(language).gettext
    if not audience.is_open(master):
        return Forecast(translate(message("This plan is closed.")))
    work = audience.work
    contained_items = find_contained_work(master, work)
    count = count_plan(master, work)
    own_items = count.items
    inner_plans = (item for item in contained_items if has_own_work_items(item, work))
    items = own_items.union(*(compute_progress(plan, work).items for plan in inner_plans)) - {master}
    open_items = {*filter(work.counts_as_open, items), *count.open_pulls}
    items |= find_closed_parts_of_dropped_items(items, work)
    unticked = [task for tasks in list_unticked_tasks_by_plan(master, work).values() for task in tasks]
    required = {work.resolve_duplicate(item) for task in unticked for item in task.requires}
    required.update(blocker.item for blocker in work.find_blockers(master))
    waits = _build_wait_graph({*open_items, *filter(work.counts_as_open, required)}, audience)
    required.update(blocker.item for item in waits for blocker in work.find_blockers(item))
    if dropped := [item for item in required if work.get_final_status(item) is WorkStatus.DROPPED]:
        placeholders = {"item": audience.render_short_name(min(dropped))}
        return Forecast(
            translate(_DROPPED_DEPENDENCY_TEXT) % placeholders, obstacle=translate(message("waits for dropped work"))
        )
    if stuck := [item for item in (master, *waits) if work.list_unresolved_blocker_references(item)]:
        placeholders = {"item": audience.render_short_name(min(stuck))}
        return Forecast(
            translate(_UNRESOLVED_DEPENDENCY_TEXT) % placeholders,
            obstacle=translate(message("waits for an unknown item")),
        )
    open_by_place = Counter(place_open_work(master, count, work).values())
    if not open_by_place.keys() - {Place.OUTSIDE}:
        return Forecast(translate(message("No work is open.")))
    if assess_plan_activity(master, work).liveness is PlanLiveness.DORMANT:
        return Forecast(translate(_DORMANT_PLAN_TEXT) % _LIMIT_PLACEHOLDERS, obstacle=translate(message("dormant")))
    try:
        chains = ChainLengths(_measure_longest_open_chain(waits), _measure_longest_finished_chain(items, work))
    except CycleError:
        return Forecast(translate(message("No date yet: items wait for one another in a cycle.")))
    counts = tuple(open_by_place[place] for place in Place)
    history = _build_history(zip(items), audience)
    result = _build_forecast(history, work.today, counts, chains, language)
    if with_record and result.p85:
        result = _add_track_record(result, history, work.today, language)
    if items - own_items - open_items:
        return replace(result, details=(*result.details, translate(_SUBTASKS_TEXT)))
    return result


def count_weekly_progress(master: IssueId, audience: Audience, weeks: int = 12) -> list[Count]:
    """Return the progress of ``master`` in each of the last ``weeks`` weeks, oldest first. The last week ends now."""
    now = audience.now or audience.state.recorded_at
    ends = (Instant(now - 7 * DAY * weeks_ago) for weeks_ago in reversed(range(weeks)))
    return count_progress_on_days(ends, master, audience)


def count_progress_on_days(ends: Iterable[Instant], master: IssueId, audience: Audience) -> list[Count]:
    """Return the progress of ``master`` at the end of each day in ``ends``.

    Checklists have no dates, so they count as they are today.
    """
    pieces = (piece.items for piece in count_plan(master, audience.work).pieces if piece.items)
    tasks = compute_progress(master, audience.work).counted_tasks
    history = _build_history(pieces, audience)
    ticked = sum(bool(task.ticked) for task in tasks)
    counts = ((end, *history.count_progress_at(end // DAY)) for end in ends)
    return [Count(end, done + ticked, total + len(tasks)) for end, done, total in counts]


def backtest_forecasts(history: WorkHistory, today: int) -> Iterator[PastForecast]:
    """Yield, for each Sunday of the window, the forecast that would have been made then, and whether it held.

    Each says when four weeks' worth of the items then open would be finished. Only forecasts whose P85 has
    passed are included: counting early successes before the failures are known would flatter the record.
    """
    last_sunday = today - (today - _FIRST_SUNDAY) % 7
    for sunday in range(last_sunday - 7 * WINDOW_WEEKS, last_sunday, 7):
        done = bisect_right(history.finished, sunday)
        (closed, total) = history.count_progress_at(sunday)
        if not done or closed >= total:
            continue
        pace = count_items_per_period(sunday, history.finished)
        recent = pace.done[-WINDOW_WEEKS:]
        size = min(total - closed, max(1, 4 * sum(recent) // len(recent)))
        days = estimate_days_left(size, pace)
        if isinstance(days, DaysEstimate) and (due := sunday + days.p85) < today:
            yield PastForecast(sunday, size, due, bisect_right(history.finished, due) >= done + size)


def _build_history(pieces: Iterable[tuple[IssueId, ...]], audience: Audience) -> WorkHistory:
    """Collect the days on which ``pieces`` were opened, finished and dropped.

    A piece begins when its first item is opened, and ends when its last item ends.
    """
    state = audience.state
    work = audience.work
    lists = [list[int]() for _ in WorkHistory._fields]
    opened, finished, dropped, kept = lists
    for items in pieces:
        began = FOREVER
        ended = Instant(0)
        is_open = False
        for item in items:
            snapshot = state.items[item]
            began = min(began, snapshot.created_at)
            ended = max(ended, state.in_state_since.get(item, snapshot.updated_at))
            is_open |= snapshot.state is ItemState.OPEN or work.counts_as_open(item)
        opened.append(began // DAY)
        if combine_final_statuses(items, work) is WorkStatus.DROPPED:
            dropped.append(ended // DAY)
            continue
        if not is_open:
            finished.append(ended // DAY)
        kept.append(opened[-1])
    return WorkHistory(*(tuple(sorted(days)) for days in lists))


def _build_wait_graph(open_items: set[IssueId], audience: Audience) -> WaitGraph:
    """Map each of ``open_items``, and all that they wait for directly or indirectly, to the items that it waits for."""
    waits: WaitGraph = {}
    unseen = list(open_items)
    work = audience.work
    while unseen:
        item = unseen.pop()
        if item not in waits:
            blockers = {blocker.item for blocker in work.find_blockers(item)}
            waits[item] = {awaited: awaited in blockers for awaited in work.list_awaited_items(item)}
            unseen += waits[item]
    return waits


def _measure_longest_open_chain(waits: WaitGraph) -> int:
    """Return the length of the longest chain of items that wait for one another. Raises CycleError.

    A part does not lengthen the chain, since an item can end together with its last part.
    """
    lengths: dict[IssueId, int] = {}
    waiting = {item: awaited for item, awaited in waits.items() if awaited}
    for item in TopologicalSorter(waiting).static_order():
        candidates = (lengths[other] + is_blocker for other, is_blocker in waits[item].items())
        lengths[item] = max(candidates, default=1)
    return max(lengths.values(), default=1)


def _measure_longest_finished_chain(items: Iterable[IssueId], work: WorkModel) -> int:
    """Return the length of the longest chain of ``items`` that were each finished after one that they depend on."""
    finished = (item for item in items if work.get_final_status(item) is WorkStatus.DONE)
    lengths: dict[IssueId, int] = {}
    for item in sorted(finished, key=lambda item: (work.state.in_state_since.get(item, 0), item)):
        earlier = (lengths.get(dependency.item, 0) for dependency in work.find_direct_dependencies(item))
        lengths[item] = 1 + max(earlier, default=0)
    return max(lengths.values(), default=0)


@lru_cache(maxsize=1024)
def _build_forecast(
    history: WorkHistory, today: int, counts: tuple[int, ...], chains: ChainLengths, language: Language
) -> Forecast:
    """Estimate the dates from ``history``, and put the forecast into words.

    ``counts`` has the number of open items and tasks for each ``Place``.
    """
    translate = Translations(language).gettext
    pace = measure_pace(today, history.finished, history.kept)
    # Agents may finish several steps of a chain in a day, which matters if the plan takes only days.
    steps_a_day = max(1, chains.finished / len(set(history.finished))) if pace.is_daily else 1
    estimate = estimate_days_left(sum(counts), pace, chains.left / steps_a_day)
    details = tuple(translate(text) % values for text, values in _list_forecast_details(pace, counts, chains.left))
    if isinstance(estimate, NoDateReason):
        reason = translate(_NO_DATE_TEXTS[estimate]) % _LIMIT_PLACEHOLDERS
        if estimate is NoDateReason.LITTLE_HISTORY and (so_far := _describe_pace_so_far(history, today, language)):
            summary = translate(message("Too early for a date: %(pace)s.")) % {"pace": so_far}
            return Forecast(summary, details=(*details, reason), so_far=so_far)
        return Forecast(reason, details=details)
    p50, p85 = (Instant((today + days) * DAY) for days in estimate)
    dates = {"early": format_day(p50), "late": format_day(p85)}
    return Forecast(
        translate(_LIKELY_DATE_TEXT) % dates, p50, p85, details=(translate(_CHANCES_TEXT) % dates, *details)
    )


@lru_cache(maxsize=1024)
def _add_track_record(base_forecast: Forecast, history: WorkHistory, today: int, language: Language) -> Forecast:
    """Return ``base_forecast`` with the results of testing the method on the plan's past weeks."""
    translate = Translations(language).gettext
    backtests = list(backtest_forecasts(history, today))
    held_count = sum(backtest.held for backtest in backtests)
    has_enough_backtests = _count_non_overlapping(backtests) >= MIN_INDEPENDENT_BACKTESTS
    record = (
        translate(_TRACK_RECORD_TEXT) % {"held": held_count, "past": len(backtests)}
        if has_enough_backtests
        else translate(_NO_TRACK_RECORD_TEXT)
    )
    return replace(base_forecast, record=record, past=len(backtests), held=held_count)


_LIKELY_DATE_TEXT = message("Likely done by %(late)s.")
_CHANCES_TEXT = message("The chance is 50\u00a0%% by %(early)s, and 85\u00a0%% by %(late)s.")
_TRACK_RECORD_TEXT = message("Tested on this plan's past weeks, the forecast was met %(held)s of %(past)s times.")
_NO_TRACK_RECORD_TEXT = message("This plan's past is too short to check the forecast against.")
_SUBTASKS_TEXT = message("Finished subtasks count towards the pace too.")
_DROPPED_DEPENDENCY_TEXT = message("No date: this plan waits for %(item)s, which was dropped.")
_UNRESOLVED_DEPENDENCY_TEXT = message("No date: %(item)s waits for something that ecos cannot find or show here.")
_DORMANT_PLAN_TEXT = message("No date: this plan is dormant. Nothing was finished, started or added in %(idle)s weeks.")
_NO_DATE_TEXTS = {
    NoDateReason.IDLE: message("No date yet: nothing was finished in the last %(idle)s weeks."),
    NoDateReason.LITTLE_HISTORY: message(
        "No date yet: it takes finished items on %(days)s different days of the last %(weeks)s weeks."
    ),
    NoDateReason.OUTGROWN: message("No date yet: work is added at least as fast as it is finished."),
    NoDateReason.TOO_FAR: message("No date yet: at this pace it may take more than %(years)s years."),
}
_LIMIT_PLACEHOLDERS = {
    "idle": DORMANT_AFTER_WEEKS,
    "days": MIN_ACTIVE_DAYS,
    "weeks": MIN_ACTIVE_WEEKS,
    "years": HORIZON_WEEKS // 52,
}
_REMAINING_WORK_TEXTS = (
    message("Open tasks: %(count)s."),
    message("Open tasks that are not in the total: %(count)s."),
    message("Open subtasks: %(count)s."),
    message("Blockers outside the plan: %(count)s."),
)
"""A sentence for each ``Place``, in their order."""


def _describe_pace_so_far(history: WorkHistory, today: int, language: Language) -> str:
    """Say how many items were finished in how many days, from the window's first finished item until today.

    The text is empty if no item was finished in the window.
    """
    if not (
        recent := [
            finished_day for finished_day in history.finished if today - 7 * WINDOW_WEEKS < finished_day <= today
        ]
    ):
        return ""
    days = today - recent[0] + 1
    singular = message("%(done)s finished in 1 day")
    plural = message("%(done)s finished in %(days)s days")
    return Translations(language).gettext(plural if days > 1 else singular) % {"done": len(recent), "days": days}


def _list_forecast_details(
    pace: PaceHistory, counts: tuple[int, ...], chain_length: int
) -> Iterator[tuple[str, dict[str, int]]]:
    """Yield the untranslated sentences that say what a forecast is based on, each with the values for its
    placeholders.
    """
    yield from ((text, {"count": count}) for text, count in zip(_REMAINING_WORK_TEXTS, counts, strict=True) if count)
    window = pace.window
    values = {"count": len(window.done), "done": sum(window.done), "added": sum(window.added)}
    if pace.is_daily:
        yield message("In the last %(count)s days: %(done)s finished, %(added)s added."), values
    elif len(window.done) > 1:
        yield message("In the last %(count)s weeks: %(done)s finished, %(added)s added."), values
    if chain_length > 1:
        yield (message("%(count)s items must be finished one after another."), {"count": chain_length})


def _count_non_overlapping(backtests: list[PastForecast]) -> int:
    """Return the largest number of ``backtests`` whose periods do not overlap."""
    count = free_from_day = 0
    for backtest in sorted(backtests, key=lambda backtest: backtest.due):
        if backtest.made >= free_from_day:
            count = count + 1
            free_from_day = backtest.due
    return count
