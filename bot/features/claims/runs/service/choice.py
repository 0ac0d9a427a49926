"""Which issue a slot gets next, and why it gets none."""

from collections import Counter
from collections.abc import Collection, Sequence
from functools import cache, cached_property

from bot.api.caller import Caller
from bot.features.claims.barriers import RunnerBarriers, required_skills, skill_names
from bot.features.claims.runs import arguments as types
from bot.features.claims.runs.joining import Wait, map_needed_repositories, opens_pull
from bot.features.claims.runs.limits import Budget, Obstacle, bookings, budget_of
from bot.features.claims.runs.service.joint_choice import JointChoice, suppose_choice
from bot.features.claims.runs.service.merge_hold import would_push_to_held_pull
from bot.features.claims.runs.service.units import settings_of
from bot.features.claims.tools.backlog import Backlog
from bot.features.claims.tools.repairs import repairable
from bot.features.claims.tools.screening import HIDDEN
from bot.frozen import replace
from bot.messaging.events.formats import timestamp
from bot.record.clients import MACHINE_FAULTS, AttemptEnding
from bot.record.snapshots import Actor
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    AgentAttempt,
    InterventionReason,
    find_intervention_reason,
)
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.joint_runs import list_run_members
from bot.state.feature_tables.repairs import Flaw, list_flaw_names
from bot.text.skills import label_digest
from bot.vocabulary import Instant, IssueId, RepoId
from bot.work.graph import find_reachable
from bot.work.order import ItemFilter
from bot.work.reasons import Status
from bot.work.status import Work

ADVICE = {
    "unvouched": "written by nobody with triage rights (`/ecos approve-text` vouches for one)",
    "no-label": "without the label {label}",
    "unapproved": "filed by an agent (`/ecos approve-text` vouches for one)",
    "unreadable": "written by nobody with triage rights (`/ecos approve-text` vouches for one)",
    "hidden": HIDDEN,
    "no-skill": "in need of other skills",
    "stopped": "stopped (`/ecos release` ends that)",
    "elsewhere": "with a pull request in another repository",
    "merging": "with a pull request that waits to be merged",
    "running": "still running",
    "joint": "in a plan that runs together, which needs a newer runner",
    "later-tests": "to be tested again once the other issues have joined",
    Wait.NEXT_ROUND: "waiting for the next round, since two pull requests would wait for each other "
    "(merge the open ones)",
    Wait.CLOSED_PULL: "held since the plan's pull request was closed (reopen it, or answer the question)",
    Obstacle.BACKOFF: "in a repository where this machine just failed "
    "(next try at {retry}; `ecos run resume {profile}` tries now)",
    Obstacle.BASE: "in a repository whose base branch fails its set-up or tests "
    "(they run again after each new commit; `ecos run ISSUE` starts the fix)",
    Obstacle.SLOTS_PER_REPOSITORY: "at the limit slots_per_repository",
    Obstacle.OPEN_PULL_REQUESTS: "at the limit open_pull_requests (review one)",
}
_PAUSE_CAUSES = {
    AttemptEnding.AGENT_FAILED: "{name} is paused, since it fails even on a trivial task. Check its model, gateway and key.",
    AttemptEnding.SIGN_IN: "{name} is not signed in. Sign it in.",
    AttemptEnding.QUOTA: "{name} has used up its quota, and is paused.",
    AttemptEnding.SIGNING: "A commit of {name} could not be signed. Unlock your signing key.",
}


class Choice:
    """For one state: use it before the next ``await``.

    ``outsiders``: for each repository, an author whom :meth:`why_nothing` took to have no rights.
    """

    def __init__(
        self, caller: Caller, asked: types.Next, backlog: Backlog, *, is_preview: bool = False
    ) -> None:
        self.outsiders = dict[RepoId, Actor]()
        self._caller = caller
        self._runner = asked.runner
        self._backlog = backlog
        self._state = caller.state
        self._can_join = asked.can_join or is_preview
        self._running = {booking.item for booking in bookings(self._state)}
        self._obstacle_at = cache(self._obstacle)
        self.plan = caller.item(asked.plan) if asked.plan else None
        self.issue = caller.item(asked.issue) if asked.issue else None
        work = backlog.work(caller)
        if is_preview and asked.together is not None:
            work = Work(suppose_choice(caller, asked), work.sees, caller.ports.now())
        self.joint = JointChoice(work)
        repos = None if caller.works == caller.sees else caller.works
        self._wanted = ItemFilter(repos, only=self.issue)
        self.skills = tuple(sorted(map(label_digest, asked.skills)))
        self._named = {*skill_names(self._state), *self.skills}
        granted = self.skills if caller.for_terminal else ()
        to_request = self.issue if is_preview and caller.for_terminal else None
        self._barriers = RunnerBarriers(caller.holder, self._state, granted, to_request)
        self._barrier_at = backlog.screening.known(caller, self._barriers)
        self.declared = settings_of(asked.limits)
        self.budget = budget_of(caller.holder.agent, self._state, caller.ports.now(), self.declared)
        self.closed = _closed(self.budget) if "open_pull_requests" in self.budget.limits else 0

    def best(self, tried: Collection[IssueId]) -> IssueId | None:
        """Return the next issue. One that showed a fault comes last, since it may be the cause."""
        if self.budget.obstacle(self._runner):
            return None
        failing: dict[IssueId, Instant] = {}
        runs = AGENT_RUNS.of(self._state)

        def skip(item: IssueId) -> bool:
            if item in tried or self.why_not(item):
                return True
            last = runs[item].attempts[-2:] if item in runs else ()
            if self._showed_fault(last) and not self._barrier_at(item):
                failing[item] = last[-1].began
            return item in failing

        wanted = replace(self._wanted, unblocked=tuple(self._startable_issues))
        best = self._backlog.best(self._caller, self.plan, wanted, skip, self._barriers)
        return best.item if best else min(failing, key=failing.__getitem__, default=None)

    def _showed_fault(self, last_two: Sequence[AgentAttempt]) -> bool:
        if (
            self.budget.account.pause
            and last_two
            and last_two[-1].ending is AttemptEnding.AGENT_FAILED
        ):
            return True
        return sum(attempt.ending in MACHINE_FAULTS for attempt in last_two) == 2

    def _obstacle(self, repo: RepoId, has_pull: bool) -> Obstacle | None:
        return self.budget.obstacle_at(repo, None if has_pull else self.closed)

    @cached_property
    def _startable_issues(self) -> list[IssueId]:
        """The wanted issues that are blocked for everybody else, but may begin in their joint run."""
        if not self.joint.startable_issues:
            return []
        wanted = self._backlog.sorted(self._caller, self.plan, self._wanted).others
        return [issue for issue in self.joint.startable_issues if issue in wanted]

    def _must_tests_wait(self, item: IssueId, plan: IssueId) -> bool:
        """Whether the repair of ``item`` is only for new tests, and more commits are about to come."""
        state = self._state
        pull = repairable(self._caller, item)
        if pull is None or list_flaw_names(pull, state) != [Flaw.DEPENDENCY_CHANGED]:
            return False
        graph = map_needed_repositories(plan, state)
        repos = {item.repo, *find_reachable(item.repo, graph.__getitem__)}
        running = self._running.intersection(list_run_members(plan, state))
        if any(issue.repo in repos for issue in running):
            return True
        ready = self._backlog.sorted(self._caller, self.plan, self._wanted).ready
        earlier_repairs = (issue for issue in self._repairs if issue.repo != item.repo)
        return any(
            not self._barrier_at(issue) and not self.why_not(issue)
            for issue in (*(rank.item for rank in ready), *self._startable_issues, *earlier_repairs)
            if issue.repo in repos and self.joint.find_plan(issue) == plan
        )

    @cached_property
    def _repairs(self) -> list[IssueId]:
        return self._backlog.repairs(self._caller, self.plan, self._wanted)

    def why_not(self, item: IssueId) -> str | None:
        """At a limit this is asked of each ready issue, so the limits come first, and once for each repository."""
        state = self._state
        turn = item in self._repairs
        plan = self.joint.find_plan(item)
        if plan and not self._can_join:
            return "joint"
        if obstacle := self._obstacle_at(item.repo, turn or not opens_pull(item, plan, state)):
            return obstacle
        if plan and not turn and (joint_wait := self.joint.find_wait(item)):
            return joint_wait
        if plan and turn and self._must_tests_wait(item, plan):
            return "later-tests"
        if wait := self.budget.find_wait(self._runner, item, is_named=item == self.issue):
            return wait
        if find_intervention_reason(item, state):
            return "stopped"
        if item in self._running:
            return "running"
        if would_push_to_held_pull(item, state, self._backlog.work(self._caller)):
            return "merging"
        if turn and (pull := repairable(self._caller, item)) and pull.repo != item.repo:
            return "elsewhere"
        if self._backlog.screening.is_unvouched(self._caller, item, trust_agents=False):
            return "unvouched"
        required = required_skills(item, self._named, state) if self.skills else None
        return "no-skill" if required and required.isdisjoint(self.skills) else None

    def _reason(self, item: IssueId) -> str:
        reason = self._barrier_at(item) or self.why_not(item) or ""
        if reason not in ("unvouched", "unreadable"):
            return reason
        if (author := self._state.items[item].author).login and not author.bot:
            self.outsiders[item.repo] = author
        return "hidden" if self._backlog.screening.is_hidden(self._caller, item.repo) else reason

    def _retry(self, repos: Collection[RepoId | None]) -> str:
        """When the first wait after a fault ends."""
        own = (one for one in self.budget.account.backoffs if one.runner == self._runner)
        ends = [one.until for one in own if one.repo in repos and self.budget.now < one.until]
        return f"{timestamp(min(ends))[:19]}Z" if ends else ""

    def why_nothing(self) -> tuple[str, str]:
        """The reason and the message."""
        caller = self._caller
        backlog = self._backlog
        if obstacle := self.budget.obstacle(self._runner):
            return obstacle.value, _explained(obstacle, self.budget, self._retry({None}))
        found = backlog.sorted(caller, self.plan, self._wanted)
        items = (*self._repairs, *(rank.item for rank in found.ready), *self._startable_issues)
        reasons = Counter(ADVICE.get(self._reason(item)) for item in items)
        if any(self.why_not(item) is Obstacle.PAUSED for item in items):
            return Obstacle.PAUSED.value, _explained(Obstacle.PAUSED, self.budget, "")
        held = found.list_with_status(Status.ON_HOLD)
        stopped = sum(
            find_intervention_reason(item, self._state) is InterventionReason.STOPPED
            for item in held
        )
        reasons += Counter({ADVICE["stopped"]: stopped})
        counts = found.count_by_status() | {"on_hold": len(held) - stopped}
        counts["blocked"] -= len(self._startable_issues)
        names = {"label": self._state.policy.agent_rules.label, "profile": self.budget.profile}
        names["retry"] = self._retry({item.repo for item in items})
        parts = [f"{count} {text.format_map(names)}" for text, count in reasons.items() if text]
        parts += [
            f"{counts[key]} {words}"
            for key, words in (
                ("taken", "in progress or in review"),
                ("blocked", "blocked"),
                ("on_hold", "on hold"),
            )
            if counts.get(key)
        ]
        empty = "the plan has no open work" if self.plan else "no issue is open"
        if self.issue:
            empty = f"{caller.name(self.issue)} is closed, or is no work for an agent"
        waits = ADVICE[Obstacle.BACKOFF] in reasons or ADVICE[Obstacle.BASE] in reasons
        reason = Obstacle.BACKOFF.value if waits else "nothing-ready"
        return reason, f"Nothing can start: {', '.join(parts) or empty}."


def _closed(budget: Budget) -> int:
    """A pull request that ecos has not seen yet is open while its issue is claimed."""
    state = budget.state
    still_open = set[IssueId]()
    for item, run in AGENT_RUNS.of(state).items():
        if run.pull and run.attempts[-1].profile == budget.profile:
            pull = state.items.get(run.pull)
            is_open = pull.is_open_pull if pull else item in CLAIMS.of(state)
            if is_open:
                still_open.add(run.pull)
    return budget.account.opened - len(still_open)


def _explained(obstacle: Obstacle, budget: Budget, retry: str) -> str:
    name = budget.profile
    pause = budget.pause
    if obstacle is not Obstacle.PAUSED:
        pause = None
    if pause and pause.cause and pause.until:
        cause = _PAUSE_CAUSES[pause.cause].format(name=name)
        return f"{cause} The next try is at {timestamp(pause.until)[:19]}Z; `ecos run resume {name}` tries now."
    if pause and budget.account.pause != pause:
        return f"{name} has the capacity 0 in the roster: see `ecos team`."
    if pause:
        return f"{name} is paused. `ecos run resume {name}` ends the pause."
    if obstacle is Obstacle.BACKOFF:
        return (
            f"The program of {name} did not start (next try at {retry}). "
            f"Install it, then run `ecos run resume {name}`."
        )
    reserved = ", with what running attempts may still use" if budget.account.running else ""
    return f"{name} is at its limit {obstacle.value} for today (UTC){reserved}. `ecos run set` changes it."
