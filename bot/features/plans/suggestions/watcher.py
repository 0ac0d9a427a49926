"""Holds each new or changed item against the open plans, and logs the suggestions that follow."""

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from itertools import count
from operator import attrgetter

from bot.basics.errors import Outage
from bot.basics.vocabulary import HOUR, Duration, Instant, IssueId
from bot.features.plans.suggestions.candidate_authors import AuthorScreen
from bot.features.plans.suggestions.comparison import (
    Changes,
    build_comparison,
    build_suggestion,
    find_changes,
    find_matches,
    find_watched_plans,
    split_changes,
)
from bot.features.plans.suggestions.ranking import PlanMatch, TermCache
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.orchestrator.sync.log_upgrade import find_last_decision_time_before_rules
from bot.record.payload import Received
from bot.record.text import TextLookup
from bot.state.feature_tables.approvals import APPROVALS
from bot.state.feature_tables.plans import TRACKED_MASTERS, TRACKING_TIMES
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, Suggestion
from bot.state.model import State

CAUSE_PREFIX = "suggest:"
COMPARISONS_PER_EDIT = 10
"""How often items are compared at most in the time between two edits of a roll-up."""
RECHECKED_PERIOD = Duration(HOUR)
"""A new leader compares the last hour of activity again, since the old one may not have got to it."""
SUGGESTIONS_RULES_VERSION = 14
"""The first version of the rules that suggests work. What an earlier one has seen is not compared again."""
_INPUTS: tuple[Callable[[State], object], ...] = (
    *map(attrgetter, ("items", "links", "policy", "config_files")),
    TRACKED_MASTERS.of,
    APPROVALS.of,
)
"""The parts of the state that say which items and plans there are, and which of them may be suggested."""


class WorkWatcher(FeatureWorker):
    """The worker that keeps ``PLAN_SUGGESTIONS`` current. It only looks at changes, so an upgrade suggests nothing."""

    def __init__(self, context: WorkerContext, gather_dependencies: GatherDependencies) -> None:
        super().__init__(context, gather_dependencies)
        self._compared_state = context.state
        self._recent_changes = Changes()
        self._cache = TermCache()

    @property
    def busy(self) -> bool:
        state = self._context.state
        return bool(find_watched_plans(state) and (self._recent_changes or find_changes(self._compared_state, state)))

    async def run(self) -> None:
        context = self._context
        wake = context.create_signal()
        for select in _INPUTS:
            context.watch_state(select, wake)
        upgraded_at = find_last_decision_time_before_rules(SUGGESTIONS_RULES_VERSION, context.history)
        self._recent_changes = _find_recent_changes(self._compared_state, upgraded_at)
        while True:
            if find_watched_plans(context.state):
                await self._wait_for_related_events()
            state = context.state
            if find_watched_plans(state):
                await self._compare_changes(state)
            self._compared_state = state
            self._recent_changes = Changes()
            await wake.wait()

    async def _wait_for_related_events(self) -> None:
        """Pause, since a new sub-issue gets its parent a moment later, and an import brings links after items."""
        context = self._context
        while True:
            items = context.state.items
            await context.scheduler.sleep_until(
                Instant(context.now + context.limits.roll_up_gap // COMPARISONS_PER_EDIT)
            )
            is_importing = bool(context.state.imports) and context.state.items is not items
            if not (is_importing or context.is_upgrading):
                return

    async def _compare_changes(self, state: State) -> None:
        # This goes through all items.
        changes = await self._context.run_in_thread(partial(find_changes, self._compared_state, state))
        recent = self._recent_changes
        to_rank = Changes(changes.items | changes.waiting_pulls | recent.items, changes.new_plans | recent.new_plans)
        matches: list[PlanMatch] = []
        # Replies are rendered in the same thread, and an import may bring thousands of items.
        for portion in split_changes(to_rank):
            found = await self._context.render_in_thread(partial(self._find_matches, portion, state))
            matches += (match for match in found if portion.new_plans or match.plan not in to_rank.new_plans)
        # Those of one comparison share their time, so their order says which are the newest.
        matches.sort(key=lambda match: 0 if match.plan in to_rank.new_plans else state.items[match.item].created_at)
        suggestions = defaultdict[IssueId, list[Suggestion]](list)
        for match in await self._keep_trusted(matches):
            suggestions[match.plan].append(build_suggestion(match, state, self._context.now))
        await self._log_changes(suggestions, changes)

    def _find_matches(self, changes: Changes, state: State, words: TextLookup) -> list[PlanMatch]:
        audience = Audience(state, words, self._context.pages, now=self._context.now)
        return list(find_matches(changes, audience, self._cache))

    async def _keep_trusted(self, matches: Sequence[PlanMatch]) -> list[PlanMatch]:
        context = self._context
        failures = count()
        while True:
            state = context.state
            items = {match.item for match in matches}
            served_items = sorted(
                item for item in items if item in state.items and state.repositories[item.repo].installation
            )
            try:
                trusted = await AuthorScreen(state, partial(context.send, background=True)).keep_trusted(
                    served_items, len(served_items)
                )
            except Outage as outage:
                await context.wait_for_retry(context.postpone_work("suggestions", str(outage), next(failures)))
            else:
                return [match for match in matches if match.item in trusted]

    async def _log_changes(self, suggestions: Mapping[IssueId, Sequence[Suggestion]], changes: Changes) -> None:
        context = self._context
        state = context.state
        audience = Audience(state, context.words, context.pages, now=context.now)
        causes = []
        for plan in sorted(find_watched_plans(state) & {*suggestions, *PLAN_SUGGESTIONS.of(state)}):
            work = audience.move_to_repo(plan.repo).work
            if compared := build_comparison(plan, suggestions.get(plan, ()), changes.items, work):
                causes.append(f"{CAUSE_PREFIX}{plan.repo}/{plan.number}@{state.applied_index}")
                await context.propose(Received(compared), causes[-1])
        for cause in causes:
            await context.wait_for_decision(cause)


def _find_recent_changes(state: State, upgraded_at: Instant) -> Changes:
    last_update = max((item.updated_at for item in state.items.values()), default=0)
    since = max(last_update - RECHECKED_PERIOD, upgraded_at)
    items = (item.id for item in state.items.values() if item.updated_at > since)
    tracked_plans = (plan for plan, tracked_at in TRACKING_TIMES.of(state).items() if tracked_at > since)
    return Changes(frozenset(items), frozenset(tracked_plans).difference(PLAN_SUGGESTIONS.of(state)))
