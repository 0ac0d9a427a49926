"""Logs each change of what the roll-up of a plan for agents opens with."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from functools import cache, partial

from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import HOUR, Duration, Instant, IssueId, RepoId
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS, LiveFacts, get_live_facts
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.stage.outlook import PLAN_OUTLOOKS, PlanOutlook
from bot.features.oversight.awareness.stage.position import STAGE_BY_CONDITION, PlanCondition, PlanStage
from bot.features.oversight.review.plan_comment.facts import PlanOutlookRead
from bot.features.oversight.review.plan_comment.opening import render_opening, select_turns
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.features.plans.rollup.write_preparation import postpone_roll_up
from bot.features.pulls.merging.comments.report import fetch_comment_report
from bot.features.pulls.merging.comments.threads import Thread, list_threads
from bot.features.pulls.merging.observed.observed_findings import ObservedFinding, list_comment_findings
from bot.features.pulls.merging.observed.outdated_copies import fetch_copy_findings
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.findings.kinds import FindingKind
from bot.github.limits import MINUTE
from bot.github.shared_reads import SharedReads, run_in_turn
from bot.github.writes.marker import hash_text
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.runtime.context import MANY_LINKS, WorkerContext
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import RefreshItemAspect
from bot.record.inbound import CommentDeleted, CommentWritten, Inbound
from bot.record.payload import Decided, Done, Received
from bot.record.text import TextLookup
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from bot.state.feature_tables.shared_runs import SHARED_RUNS
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State
from bot.state.repo_settings import find_master_issues

CAUSE_PREFIX = "outlook:"
POLLS_PER_EDIT = 15
"""How often ecos looks at most in the time between two edits of a roll-up."""
PAUSE_PER_ISSUE = Duration(50)
"""A poll takes longer the more issues the plans have. Longer pauses keep its share of the CPU the same."""
RUNNER_CHECK_INTERVAL = Duration(30_000)
"""How often ecos looks for runners that have come or gone, which the log does not show."""
IDLE_INTERVAL = Duration(10 * MINUTE)
"""How often ecos looks for waits that have ended with time."""
COMMENT_LIFETIME = Duration(HOUR)
"""How long the comments that were read count. ecos gets no event when a thread on a line is resolved."""


@dataclass(frozen=True, slots=True)
class _CachedFindings:
    threads: Sequence[Thread]
    findings: tuple[ObservedFinding, ...]
    expires_at: Instant


class OutlookWatcher(FeatureWorker):
    """The worker that keeps ``PLAN_OUTLOOKS`` current. It asks GitHub only about plans that wait for a person."""

    def __init__(self, context: WorkerContext, gather_dependencies: GatherDependencies) -> None:
        super().__init__(context, gather_dependencies)
        self._wake = WakeSignal(context.scheduler)
        self._has_news = False
        self._is_looking = False
        self._cache: dict[IssueId, _CachedFindings] = {}
        self._commented: set[IssueId] = set()
        self._followed_plans: set[IssueId] = set()
        """The plans that have had an outlook. One has none for a moment if its last issue closes before its merge."""

    @property
    def busy(self) -> bool:
        return self._has_news or self._is_looking

    def on_inbound(self, inbound: Inbound) -> None:
        state = self._context.state
        if not (isinstance(inbound, CommentWritten | CommentDeleted) and _may_have_agents(state)):
            return
        if state.app and inbound.source.sender.id != state.app.user:
            self._commented.add(inbound.item.id)
            self._note_news()

    def on_decision(self, decided: Decided) -> None:
        if decided.facts and not decided.cause.startswith(CAUSE_PREFIX):
            self._note_news()
            # Written at once, a roll-up would open with the outlook from before this decision.
            for plan in PLAN_OUTLOOKS.of(self._context.state):
                if RefreshItemAspect(plan, ROLL_UP_ASPECT) in decided.actions:
                    postpone_roll_up(plan, self._context)

    def on_receipt(self, done: Done) -> None:
        """Look again, since a write can pass the turn to a person, as that of a draft does."""
        if not done.cause.startswith(CAUSE_PREFIX):
            self._note_news()

    def _note_news(self) -> None:
        if _may_have_agents(self._context.state):
            self._has_news = True
            self._wake.set()

    async def run(self) -> None:
        context = self._context
        context.watch_state(lambda _: context.is_upgrading, self._wake)
        seen = NO_LIVE_FACTS
        due_at = context.now
        while True:
            live = replace(get_live_facts(context), rights={})
            if context.is_upgrading or not _may_have_agents(context.state):
                self._has_news = False
            elif self._has_news or live != seen or context.now >= due_at:
                seen = live
                due_at = Instant(context.now + IDLE_INTERVAL)
                await self._inspect_plans()
                if _is_catching_up(context.state):  # That may end with time, and so without news.
                    due_at = Instant(context.now + RUNNER_CHECK_INTERVAL)
                issue_count = sum(outlook.position.counts.total for outlook in PLAN_OUTLOOKS.of(context.state).values())
                pause = compute_pause(issue_count, context.limits.roll_up_gap)
                await context.scheduler.sleep_until(Instant(context.now + pause))
            is_watching = PLAN_OUTLOOKS.of(context.state) or (live.is_starting and _may_have_agents(context.state))
            await self._wake.wait(Instant(context.now + RUNNER_CHECK_INTERVAL) if is_watching else None)

    async def _inspect_plans(self) -> None:
        context = self._context
        self._has_news = False
        self._is_looking = True
        self._forget_outdated_findings()
        try:
            state = context.state
            make_audience = partial(_make_audience, state, context.pages, context.now)
            self._followed_plans.update(PLAN_OUTLOOKS.of(state))
            find = partial(_find_outlooks, state, get_live_facts(context), self._followed_plans, make_audience)
            is_large = len(state.links) >= MANY_LINKS
            outlooks = await context.render_in_thread(find) if is_large else find(context.words)
            for plan, outlook in outlooks.items():
                await self._log_if_changed(plan, outlook, make_audience(context.words, plan.repo))
        finally:
            self._is_looking = False

    def _forget_outdated_findings(self) -> None:
        self._cache = {
            plan: cached
            for plan, cached in self._cache.items()
            if self._context.now < cached.expires_at
            if self._commented.isdisjoint(thread.item for thread in cached.threads)
        }
        self._commented.clear()

    async def _log_if_changed(self, plan: IssueId, outlook: PlanOutlook | None, audience: Audience) -> None:
        context = self._context
        if outlook and _needs_comments(plan, outlook, audience):
            outlook = replace(outlook, comment_findings=await self._fetch_comment_findings(plan, audience))
        if outlook:
            outlook = replace(outlook, digest=hash_text(render_opening(plan, outlook, audience)))
        read = PlanOutlookRead(plan, outlook)
        if outlook != PLAN_OUTLOOKS.of(context.state).get(plan) and read not in context.inbounds.values():
            cause = f"{CAUSE_PREFIX}{plan.repo}/{plan.number}@{context.state.applied_index}"
            await context.propose(Received(read), cause)
            await context.wait_for_decision(cause)

    async def _fetch_comment_findings(self, plan: IssueId, audience: Audience) -> tuple[ObservedFinding, ...]:
        context = self._context
        threads = list_threads(plan, audience)
        if (cached := self._cache.get(plan)) and cached.threads == threads:
            return cached.findings
        reads = SharedReads(partial(context.send, background=True), run_in_turn)
        try:
            findings = (
                *list_comment_findings(await fetch_comment_report(plan, audience, reads)),
                *await fetch_copy_findings(find_open_pulls(plan, audience), audience, reads),
            )
            lifetime = COMMENT_LIFETIME
        except Outage:
            # A review keeps what it shows, since a merge reads the comments again anyway.
            shown = PLAN_OUTLOOKS.of(context.state).get(plan)
            unread = (ObservedFinding(plan, FindingKind.UNREAD_COMMENTS),)
            findings = shown.comment_findings if shown and _needs_comments(plan, shown, audience) else unread
            lifetime = RUNNER_CHECK_INTERVAL
        self._cache[plan] = _CachedFindings(threads, findings, Instant(context.now + lifetime))
        return findings


def compute_pause(issue_count: int, roll_up_gap: Duration) -> Duration:
    """Return the pause after a poll of plans with so many issues. Each edit of a roll-up has at least three polls."""
    shortest = min(roll_up_gap // POLLS_PER_EDIT, 2_000)
    return Duration(max(shortest, min(issue_count * PAUSE_PER_ISSUE, roll_up_gap // 3)))


def _needs_comments(plan: IssueId, outlook: PlanOutlook, audience: Audience) -> bool:
    """Return whether ``plan`` has pull requests and waits for a person, who might merge them now."""
    is_held = outlook.position.condition in (PlanCondition.STANDS_STILL, PlanCondition.WORKFLOWS)
    return outlook.has_review or (is_held and bool(find_open_pulls(plan, audience)))


def _is_catching_up(state: State) -> bool:
    turns = (turn for outlook in PLAN_OUTLOOKS.of(state).values() for turn in outlook.turns)
    return any(turn.cause is TurnCause.CATCHING_UP for turn in turns)


def _may_have_agents(state: State) -> bool:
    tables = (AGENT_RUNS.of(state), SHARED_RUNS.of(state), RUN_REQUESTS.of(state), PLAN_OUTLOOKS.of(state))
    return bool(any(tables) or state.policy.agent_rules.runner_label) and not is_standing_back(state)


def _make_audience(state: State, pages: str, now: Instant, words: TextLookup, repo: RepoId) -> Audience:
    return Audience(state, words, pages, state.repositories[repo].snapshot, now)


def _find_outlooks(
    state: State,
    live: LiveFacts,
    followed_plans: Collection[IssueId],
    make_audience: Callable[[TextLookup, RepoId], Audience],
    words: TextLookup,
) -> dict[IssueId, PlanOutlook | None]:
    """Find the position and the turns of each plan that has an outlook, or should get one."""
    stored = PLAN_OUTLOOKS.of(state)
    masters = find_master_issues(state)
    get_finder = cache(lambda repo: StepFinder(make_audience(words, repo), live))
    outlooks: dict[IssueId, PlanOutlook | None] = {}
    for plan in sorted({*masters, *stored}):
        if plan not in state.items or not is_adopted(plan.repo, state) or state.is_out_of_reach(plan.repo):
            continue
        finder = get_finder(plan.repo)
        position = finder.stages.find_position(plan) if plan in masters and finder.audience.is_open(plan) else None
        if position is None or not position.counts.total:
            outlooks[plan] = None
        # An upgrade edits no roll-up of a plan that was merged before it.
        elif plan in followed_plans or STAGE_BY_CONDITION[position.condition] is not PlanStage.MERGED:
            turns = select_turns(finder.find_step(plan))
            # Soon after a start, the runners may just not have called yet.
            if not (live.is_starting and any(turn.cause is TurnCause.CATCHING_UP for turn in turns)):
                outlooks[plan] = PlanOutlook(position, turns)
    return outlooks
