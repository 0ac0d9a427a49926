"""Builds the one list of what needs the user, for ``ecos brief``, ``ecos scan``, ``ecos up`` and the dashboard.

A need is something at which work stops until a person acts. The other signals are only reminders.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field
from enum import StrEnum

from bot.basics.vocabulary import Instant, IssueId
from bot.features.agents.recurring_changes.texts import list_visible_recurring_changes, needs_attention
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.turn import Turn, TurnCause
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS, LiveFacts
from bot.features.oversight.awareness.drafts import find_drafts
from bot.features.oversight.awareness.merges import HalfMerge, find_half_merges
from bot.features.oversight.awareness.open_work import OpenWork
from bot.features.oversight.awareness.ranking import (
    choose_line_positions,
    list_signals,
)
from bot.features.oversight.awareness.reviews import (
    count_unfinished_issues,
    find_pulls_awaiting_review,
    group_by_reviewed_item,
)
from bot.features.oversight.awareness.signal import BLOCKING_CONCERNS, AwarenessRuleId, AwarenessSignal
from bot.features.oversight.awareness.stalls import group_stalls
from bot.features.plans.rollup.refusals import list_refused_roll_ups
from bot.features.pulls.merging.harms import find_harmful_landings
from bot.features.pulls.merging.observed.dropped_work import list_dropped_issues, list_pulls_with_dropped_work
from bot.orchestrator.say.audience import Audience
from bot.record.clients import PROFILE_FAULTS
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS
from bot.state.feature_tables.agents import find_agent_by_name
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.consent import list_request_waits
from bot.state.feature_tables.job_waits import JOB_WAITS, JobObstacle, find_untaken_job
from bot.state.feature_tables.landings import LANDINGS, BranchHealth
from bot.state.feature_tables.merges import find_merge_request
from bot.state.feature_tables.pull_tests import find_pin_obstacle
from bot.state.feature_tables.repair_causes import list_repair_causes
from bot.state.feature_tables.repairs import is_agent_pull
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State
from bot.state.reachability import find_unreachable_repos
from bot.work.status import is_open_issue_in_served_repo
from bot.work.stops import has_own_stop


class NeedKind(StrEnum):
    """The kinds of needs that do not come from a signal. They cannot be silenced, and appear in no digest."""

    STANDS_BACK = "stands-back"
    OUT_OF_REACH = "out-of-reach"
    BRANCH_RED = "branch-red"
    BRANCH_UNTESTED = "branch-untested"
    HALF_MERGED = "half-merged"
    PAUSED = "paused"
    GATEWAY_DOWN = "gateway-down"
    STOPPED = "stopped"
    MANUAL_STEP = "manual-step"
    STALLED = "stalled"
    """Agents' work waits for a person, for a cause that no other kind reports."""
    REQUEST = "request"
    """Somebody for whom no runner works has asked for something, and a person must allow that."""
    REPAIR = "repair"
    PIN = "pin"
    REVIEW = "review"
    PROPOSAL = "proposal"
    RECURRING_CHANGE = "order"
    """A round of a repeated script or copy has failed or was skipped, or its order has ended by itself."""
    ROLL_UP_REFUSED = "roll-up-refused"


@dataclass(frozen=True, slots=True)
class Entry:
    """One entry of the brief: something that needs the user, or a signal that is only a reminder."""

    key: str
    """The identifier of the entry, which stays the same while its cause lasts."""
    rule: AwarenessRuleId | NeedKind
    item: IssueId | None = None
    """The item that the entry is about.

    A paused profile, an installation that stands back, and repositories out of reach have none.
    """
    since: Instant | None = None
    """When the cause began. An entry without an ``item`` has no such time."""
    name: str = ""
    """The name of the paused profile or of the proposed draft, and otherwise empty."""
    signal: AwarenessSignal | None = None
    turns: tuple[Turn, ...] = ()
    """The turns of a stall or a waiting repair. They all have the same cause."""
    pulls: tuple[IssueId, ...] = ()
    """The pull requests in merge order, if ``item`` is a plan that is reviewed as a whole."""
    unfinished_count: int = 0
    """How many issues of that plan are not part of the review yet."""
    page_url: str = ""
    """The address of the page with the draft or the review of agents' work, if a dashboard runs."""
    half_merge: HalfMerge | None = None
    live: LiveFacts = field(default=NO_LIVE_FACTS, compare=False)
    """What the next step of a review or a merge needs. That is costly, and so is found only for a shown entry."""


def list_needs(audience: Audience, live: LiveFacts) -> list[Entry]:
    """List everything that needs the user, the most urgent first.

    This reads every item, so call it outside the event loop.
    """
    return collect_needs(list_signals(audience), audience, live)


def collect_needs(
    ranked_signals: Sequence[AwarenessSignal],
    audience: Audience,
    live: LiveFacts,
    within: Collection[IssueId] | None = None,
) -> list[Entry]:
    """List what needs the user: those of ``ranked_signals`` that stop work, and the needs that are no signals.

    If ``within`` is given, the needs that are no signals are searched only at those items.
    """
    work = OpenWork(audience)
    state = audience.state
    need_signals = [signal for signal in ranked_signals if signal.rule in BLOCKING_CONCERNS]
    entries = [*_list_merge_needs(audience, live, within)]
    left_behind = {pull for entry in entries if entry.half_merge for pull in entry.half_merge.stopped}
    # Dropped work must first leave its pull request, which has an entry of its own.
    to_take_out = {
        issue
        for pull in list_pulls_with_dropped_work(state)
        for issue in list_dropped_issues(pull, state)
        if within is None or pull in within or issue in within
    }
    entries += [
        _build_signal_entry(signal, work)
        for signal in need_signals
        if not (signal.rule is AwarenessRuleId.DROPPED and to_take_out.issuperset(signal.evidence))
    ]
    if within is None:
        if unreachable_repositories := find_unreachable_repos(state.include_unreachable_repos()):
            key = _build_entry_key(NeedKind.OUT_OF_REACH, *sorted(unreachable_repositories))
            entries.insert(0, Entry(key, NeedKind.OUT_OF_REACH))
        if is_standing_back(state):
            entries.insert(0, Entry(NeedKind.STANDS_BACK.value, NeedKind.STANDS_BACK))
        entries += _find_paused_profiles(work)
        entries += _find_long_outage(audience, live)
        entries += _find_troubled_recurring_changes(audience)
        open_items = work.model.open_items_including_hidden
        pulls = {item.id for item in open_items if item.is_open_pull}
        issues = {item.id for item in open_items} - pulls
    else:
        pulls = {*within}
        issues = {*within}
    for item in sorted(AGENT_RUNS.of(state)):
        if is_stopped(item, state) and (within is None or item in within):
            entries.append(_build_stopped_entry(item, state))
    entries += _find_refused_roll_ups(audience, within)
    entries += _list_due_manual_steps(issues, work)
    entries += _find_waiting_requests(audience, within)
    entries += _find_untaken_jobs(pulls, audience)
    pulls -= {signal.item for signal in need_signals if signal.rule is AwarenessRuleId.DROPPED}
    pulls -= {*LANDINGS.of(state)}  # They are merged, although no poll may have shown that yet.
    finder = TurnFinder(work.model, live)
    paused_profiles = {entry.name for entry in entries if entry.rule is NeedKind.PAUSED}
    for subject, turns in group_stalls(finder, work, paused_profiles, within).items():
        entries.append(_build_stall_entry(subject, turns, work))
    pin_entries = [*_find_held_up_pins(pulls, state)]
    entries += pin_entries
    # The entry for a request to merge would say the same again.
    pulls -= {entry.item for entry in pin_entries if entry.item and find_merge_request(entry.item, state)}
    entries += _list_reviews(find_pulls_awaiting_review(pulls - left_behind, work, finder), finder, live)
    for name, draft in find_drafts(audience, within):
        key = _build_entry_key(NeedKind.PROPOSAL, name)
        page_url = _build_page_url(f"/drafts/{name}", live)
        entries.append(Entry(key, NeedKind.PROPOSAL, draft.item, draft.shown_at, name, page_url=page_url))
    return entries


def _build_page_url(path: str, live: LiveFacts) -> str:
    return live.dashboard_url + path if live.dashboard_url else ""


def _list_merge_needs(audience: Audience, live: LiveFacts, within: Collection[IssueId] | None) -> Iterator[Entry]:
    """Yield an entry for each default branch that a merge has harmed, and for each half-merged plan."""
    for pull, landing in find_harmful_landings(audience, within):
        is_red = landing.observation.health is BranchHealth.RED
        rule = NeedKind.BRANCH_RED if is_red else NeedKind.BRANCH_UNTESTED
        yield Entry(_build_entry_key(rule, pull), rule, pull, landing.at)
    for half in find_half_merges(audience, within):
        key = _build_entry_key(NeedKind.HALF_MERGED, half.plan)
        yield Entry(key, NeedKind.HALF_MERGED, half.plan, half.since, half_merge=half, live=live)


def _build_stall_entry(subject: tuple[object, ...], turns: Sequence[Turn], work: OpenWork) -> Entry:
    first = turns[0]
    if first.cause is TurnCause.NO_RUNNER and first.pull and first.refused_version is None:
        since = min(cause.at for cause in list_repair_causes(first.pull, work.state))
        key = _build_entry_key(NeedKind.REPAIR, first.pull)
        return Entry(key, NeedKind.REPAIR, first.pull, since, turns=(first,))
    since = max(work.get_ready_since(turn.item) for turn in turns)
    key = _build_entry_key(NeedKind.STALLED, *subject)
    return Entry(key, NeedKind.STALLED, first.item, since, turns=tuple(turns))


def _list_reviews(pulls: Sequence[IssueId], finder: TurnFinder, live: LiveFacts) -> Iterator[Entry]:
    """Yield one entry for each plan that is reviewed as a whole, and one for each of the other ``pulls``."""
    state = finder.work.state
    for item, own_pulls in group_by_reviewed_item(pulls, finder).items():
        since = max(state.items[pull].created_at for pull in own_pulls)
        repository = state.repositories[item.repo].snapshot.name
        page_url = _build_page_url(f"/review/{repository}/{item.number}", live)
        if item in own_pulls:
            page_url = page_url if is_agent_pull(item, state) else ""
            yield Entry(_build_review_key(item, state), NeedKind.REVIEW, item, since, page_url=page_url, live=live)
            continue
        yield Entry(
            key=_build_entry_key(NeedKind.REVIEW, item),
            rule=NeedKind.REVIEW,
            item=item,
            since=since,
            pulls=tuple(own_pulls),
            unfinished_count=count_unfinished_issues(item, finder.work),
            page_url=page_url,
            live=live,
        )


def _find_waiting_requests(audience: Audience, within: Collection[IssueId] | None) -> Iterator[Entry]:
    """Yield an entry for each item at which a request waits, since no runner works for whoever made it."""
    for wait in list_request_waits(audience.state):
        if audience.can_see_item(wait.item) and (within is None or wait.item in within):
            turn = Turn(wait.item, TurnCause.NOT_ALLOWED, profile=wait.profile, wait=wait)
            key = _build_entry_key(NeedKind.STALLED, turn.cause, wait.item, wait.at)
            yield Entry(key, NeedKind.REQUEST, wait.item, wait.at, turns=(turn,))


def _find_untaken_jobs(pulls: Collection[IssueId], audience: Audience) -> Iterator[Entry]:
    """Yield an entry for each of ``pulls`` whose job no runner takes, also if it is no agent's work."""
    for pull in sorted(JOB_WAITS.of(audience.state)):
        wait = find_untaken_job(pull, audience.state) if pull in pulls and audience.can_see_item(pull) else None
        if wait and wait.obstacle is not JobObstacle.NOT_ALLOWED:  # That has the entry of its request.
            turn = Turn(pull, TurnCause.UNTAKEN_JOB, pull, wait.profile)
            key = _build_entry_key(NeedKind.STALLED, turn.cause, pull)
            yield Entry(key, NeedKind.STALLED, pull, wait.since, turns=(turn,))


def _find_long_outage(audience: Audience, live: LiveFacts) -> Iterator[Entry]:
    """Yield one entry if agents have long been waiting for a gateway, however many they are."""
    waiting = [item for item in live.cut_off_items if item in audience.state.items and audience.can_see_item(item)]
    if waiting:
        yield Entry(NeedKind.GATEWAY_DOWN.value, NeedKind.GATEWAY_DOWN, min(waiting))


def _find_troubled_recurring_changes(audience: Audience) -> Iterator[Entry]:
    for plan, recurring_change in list_visible_recurring_changes(audience):
        if recurring_change.report and needs_attention(plan, recurring_change, audience):
            key = _build_entry_key(NeedKind.RECURRING_CHANGE, plan, recurring_change.report.outcome)
            yield Entry(key, NeedKind.RECURRING_CHANGE, plan, recurring_change.report.at)


def _find_refused_roll_ups(audience: Audience, within: Collection[IssueId] | None) -> Iterator[Entry]:
    for master in list_refused_roll_ups(audience.state):
        if audience.can_see_item(master) and (within is None or master in within):
            yield Entry(_build_entry_key(NeedKind.ROLL_UP_REFUSED, master), NeedKind.ROLL_UP_REFUSED, master)


def _find_held_up_pins(pulls: Collection[IssueId], state: State) -> Iterator[Entry]:
    """Yield an entry for each of ``pulls`` whose pins wait for a release, or cannot be moved."""
    for pull in sorted(pull for pull in pulls if pull in state.head_commits):
        if obstacle := find_pin_obstacle(pull, state.head_commits[pull], state):
            yield Entry(_build_entry_key(NeedKind.PIN, pull, obstacle.stage), NeedKind.PIN, pull, obstacle.at)


def list_advice(ranked_signals: Sequence[AwarenessSignal]) -> list[Entry]:
    """List as entries the signals that are only reminders, since no work stops at them."""
    return [
        Entry(_build_entry_key(signal.rule, signal.item), signal.rule, signal.item, signal.since, signal=signal)
        for signal in ranked_signals
        if signal.rule not in BLOCKING_CONCERNS
    ]


def select_brief_entries(entries: Sequence[Entry]) -> list[tuple[Entry, int]]:
    """Choose the entries that the brief shows, each with the number of omitted entries of its rule to mention."""
    chosen = choose_line_positions([entry.rule for entry in entries], unlimited={*BLOCKING_CONCERNS, *NeedKind})
    return [(entries[position], omitted_count) for position, omitted_count in chosen]


def _build_review_key(pull: IssueId, state: State) -> str:
    """Build the key of the entry for reviewing ``pull``.

    The key changes when a merge has stopped, and when a repair follows, since each needs the user again.
    """
    match find_merge_request(pull, state):
        case request, requested if requested.has_stopped:
            return _build_entry_key(NeedKind.REVIEW, pull, request.entry, requested.stage)
        case _:
            return _build_entry_key(NeedKind.REVIEW, pull)


def is_stopped(item: IssueId, state: State) -> bool:
    """Return whether a person stopped the agent run of ``item``, and its agent has ended."""
    if not has_own_stop(item, state):
        return False
    return is_open_issue_in_served_repo(item, state) and not AGENT_RUNS.of(state)[item].is_running


def _build_stopped_entry(item: IssueId, state: State) -> Entry:
    run = AGENT_RUNS.of(state)[item]
    ended_at = run.attempts[-1].ended if run.attempts else None
    return Entry(_build_entry_key(NeedKind.STOPPED, item), NeedKind.STOPPED, item, ended_at or run.began)


def _list_due_manual_steps(issues: Collection[IssueId], work: OpenWork) -> list[Entry]:
    """List an entry for each manual step among ``issues`` whose turn has come."""
    watched_issues = (issue for issue in issues if issue.repo in work.watched_repositories)
    steps = sorted(filter(work.model.is_manual_step_due, watched_issues))
    return [
        Entry(
            key=_build_entry_key(NeedKind.MANUAL_STEP, step),
            rule=NeedKind.MANUAL_STEP,
            item=step,
            since=work.get_ready_since(step),
        )
        for step in steps
    ]


def _find_paused_profiles(work: OpenWork) -> Iterator[Entry]:
    """Yield an entry for each profile that is paused or has reached a daily limit.

    A profile is left out if a ``runner`` signal already reports the fault that paused it.
    """
    attempts = [sighting.attempt for sighting in work.runner_faults.values()]
    reported_profiles = {attempt.profile for attempt in attempts if attempt.ending in PROFILE_FAULTS}
    for name in sorted(PROFILE_ACCOUNTS.of(work.state)):
        budget = build_budget(name, work.state, work.now)
        pause = budget.pause
        is_paused = pause and not pause.only and not (pause.cause and name in reported_profiles)
        if (is_paused or (budget.exhausted_daily_limit and not pause)) and find_agent_by_name(name, work.state):
            yield Entry(_build_entry_key(NeedKind.PAUSED, name), NeedKind.PAUSED, name=name)


def _build_signal_entry(signal: AwarenessSignal, work: OpenWork) -> Entry:
    """Build the entry for ``signal``.

    The key of an outage names its cause, since the outage's item and time change while it lasts.
    """
    cause: tuple[object, ...]
    match signal.rule:
        case AwarenessRuleId.RUNNER:
            attempt = work.runner_faults[signal.item].attempt
            affected = attempt.profile if attempt.ending in PROFILE_FAULTS else signal.item.repo
            cause = attempt.ending, affected
        case AwarenessRuleId.CI_NOT_STARTED:
            cause = ()
        case AwarenessRuleId.BASE_FAILS | AwarenessRuleId.RERUN:
            cause = signal.item.repo, BRANCHES.of(work.state)[signal.item].base
        case AwarenessRuleId.QUESTION | AwarenessRuleId.NOT_PLANNED:
            cause = signal.item, signal.since
        case _:
            cause = (signal.item,)
    key = _build_entry_key(signal.rule, *cause)
    return Entry(key, signal.rule, signal.item, signal.since, signal=signal)


def _build_entry_key(*parts: object) -> str:
    words = (f"{part.repo}#{part.number}" if isinstance(part, IssueId) else part for part in parts)
    return ":".join(map(str, words))
