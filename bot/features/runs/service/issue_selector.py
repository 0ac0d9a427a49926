"""Selects the issue that a runner's slot works on next, or explains why there is none."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from functools import cache, cached_property

from bot.api.caller import Caller
from bot.features.claims.barriers import (
    RunnerBarrierChecker,
    collect_required_skills,
    collect_roster_skills,
)
from bot.features.claims.tools.backlog import RankedBacklog
from bot.features.claims.tools.repairs import find_repairable_pull
from bot.features.claims.tools.screening import HIDDEN_RIGHTS_TEXT
from bot.features.runs import arguments as types
from bot.features.runs.joint_rules import Wait, map_needed_repositories, needs_new_pull
from bot.features.runs.limits import (
    ProfileBudget,
    StartObstacle,
    build_budget,
    list_running_bookings,
)
from bot.features.runs.service.joint_selection import JointRunLookup, build_preview_state
from bot.features.runs.service.merge_hold import would_push_to_held_pull
from bot.features.runs.service.obstacle_texts import explain_runner_obstacle
from bot.features.runs.service.requesting import explain_manual_step
from bot.features.runs.service.units import convert_limits_to_settings
from bot.frozen import replace
from bot.messaging.events.formats import format_timestamp
from bot.record.clients import MACHINE_FAULTS, AgentAttemptEnding
from bot.record.snapshots import Actor
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    AgentAttempt,
    InterventionReason,
    find_intervention_reason,
)
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.joint_runs import list_run_members
from bot.state.feature_tables.repairs import RepairReason, list_flaw_names
from bot.state.feature_tables.taken import find_taken_reason
from bot.text.skills import hash_label_as_skill
from bot.vocabulary import Instant, IssueId, RepoId
from bot.work.graph import find_reachable
from bot.work.manual_steps import is_manual_step
from bot.work.ranking import ItemFilter
from bot.work.reasons import TAKEN_STATUSES, Status
from bot.work.status import WorkModel

_MAX_NAMED_ISSUES = 3
"""The most issues that a dry run names for each reason."""
MANUAL_STEP_REASON = "manual-step"
"""The reason code while a person's step is due. A waiting runner prints its message again when the code changes."""
NOTHING_READY_REASONS = ("nothing-ready", MANUAL_STEP_REASON)
"""The reason codes which say that the runner could work, but no issue is ready for it."""
SKIP_REASON_TEXTS = {
    "unvouched": "written by somebody without triage rights (read it, then comment `/ecos approve-text`)",
    "no-label": "without the label {label}",
    "unapproved": "filed by an agent (read it, then comment `/ecos approve-text`)",
    "unreadable": "written by somebody without triage rights (read it, then comment `/ecos approve-text`)",
    "hidden": HIDDEN_RIGHTS_TEXT,
    "no-skill": "in need of other skills",
    "stopped": "stopped (`/ecos release` ends that)",
    MANUAL_STEP_REASON: "for a person (do the step that `ecos brief` names, then close it)",
    "elsewhere": "with a pull request in another repository",
    "merging": "with a pull request that waits to be merged",
    "running": "still running",
    "joint": "in a plan that runs together, which needs a newer runner",
    "later-tests": "to be tested again once the other issues have joined",
    Wait.NEXT_ROUND: "waiting for the next round, since two pull requests would wait for each other "
    "(merge the open ones)",
    Wait.CLOSED_PULL: "held since the plan's pull request was closed (reopen it, or answer the question)",
    StartObstacle.BACKOFF: "in a repository where this machine just failed",
    StartObstacle.BASE: "in a repository whose base branch fails its set-up or tests",
    StartObstacle.SLOTS_PER_REPOSITORY: "at the limit slots-per-repository",
    StartObstacle.OPEN_PULL_REQUESTS: "at the limit open-pull-requests (review one)",
}
"""For each reason to skip an issue, the words that follow the number of such issues in a message."""
_ADVICE_BY_FAULT = {
    StartObstacle.BACKOFF: "The next try is at {retry}; `ecos run resume {profile}` tries now.",
    StartObstacle.BASE: "The runner tests that branch again after each new commit. "
    "If an issue asks to fix the branch, start it with `ecos run ISSUE --agent {profile}`.",
}
"""For each fault of a repository, the sentences that follow the numbers of issues in a message."""


class IssueSelector:
    """Selects the next issue for a runner's request for work, or explains why no issue can start.

    A selector is valid for one state only, so use it before the next ``await``.
    """

    def __init__(
        self,
        caller: Caller,
        params: types.Next,
        backlog: RankedBacklog,
        *,
        is_preview: bool = False,
    ) -> None:
        self.presumed_outsiders = dict[RepoId, Actor]()
        """For each repository, an author whom :meth:`explain_no_work` assumed to have no rights."""
        self._caller = caller
        self._runner = params.runner
        self._backlog = backlog
        self._state = caller.state
        self._should_name_issues = is_preview and not params.issue
        self._can_join = params.can_join or is_preview
        self._running_issues = {booking.item for booking in list_running_bookings(self._state)}
        self._find_cached_repository_obstacle = cache(self._find_repository_obstacle)
        self.plan = caller.resolve_item(params.plan) if params.plan else None
        self.issue = caller.resolve_item(params.issue) if params.issue else None
        work = backlog.get_work_view(caller)
        if is_preview and params.together is not None:
            work = WorkModel(build_preview_state(caller, params), work.sees, caller.ports.now())
        self.joint_runs = JointRunLookup(work)
        repos = None if caller.works == caller.sees else caller.works
        self._selection = ItemFilter(repos, only=self.issue)
        self.skills = tuple(sorted(map(hash_label_as_skill, params.skills)))
        self._known_skills = {*collect_roster_skills(self._state), *self.skills}
        granted_skills = self.skills if caller.for_terminal else ()
        issue_to_request = self.issue if is_preview and caller.for_terminal else None
        self._barriers = RunnerBarrierChecker(
            caller.holder, self._state, granted_skills, issue_to_request
        )
        self._find_barrier = backlog.screening.build_barrier_finder(caller, self._barriers)
        self.declared_limits = convert_limits_to_settings(params.limits)
        self.budget = build_budget(
            caller.holder.agent, self._state, caller.ports.now(), self.declared_limits
        )
        self.closed_pull_count = (
            _count_closed_pulls(self.budget) if "open_pull_requests" in self.budget.limits else 0
        )

    def find_best_issue(self, tried: Collection[IssueId]) -> IssueId | None:
        """Return the issue to start next, other than those in ``tried``, or None if no issue can start.

        An issue whose last attempts showed a fault comes last, since the issue itself may be the cause.
        """
        if self.budget.find_runner_obstacle(self._runner):
            return None
        faulty_issues: dict[IssueId, Instant] = {}
        runs = AGENT_RUNS.of(self._state)

        def should_skip(item: IssueId) -> bool:
            if item in tried or self.find_skip_reason(item):
                return True
            last_attempts = runs[item].attempts[-2:] if item in runs else ()
            if self._has_shown_fault(last_attempts) and not self._find_barrier(item):
                faulty_issues[item] = last_attempts[-1].began
            return item in faulty_issues

        selection = replace(self._selection, unblocked=tuple(self._startable_blocked_issues))
        best = self._backlog.find_best_issue(
            self._caller, self.plan, selection, should_skip, self._barriers
        )
        return (
            best.item if best else min(faulty_issues, key=faulty_issues.__getitem__, default=None)
        )

    def _has_shown_fault(self, last_two: Sequence[AgentAttempt]) -> bool:
        """Return whether an issue's last attempt hit a fault of the paused profile, or its last two a fault
        of the machine.
        """
        if (
            self.budget.account.pause
            and last_two
            and last_two[-1].ending is AgentAttemptEnding.AGENT_FAILED
        ):
            return True
        return sum(attempt.ending in MACHINE_FAULTS for attempt in last_two) == 2

    def _find_repository_obstacle(self, repo: RepoId, has_pull: bool) -> StartObstacle | None:
        return self.budget.find_repository_obstacle(
            repo, None if has_pull else self.closed_pull_count
        )

    @cached_property
    def _startable_blocked_issues(self) -> list[IssueId]:
        """The selected issues that are blocked for everybody else, but may begin in their joint run."""
        if not self.joint_runs.startable_blocked_issues:
            return []
        selected_issues = self._backlog.sort_items(self._caller, self.plan, self._selection).others
        return [
            issue for issue in self.joint_runs.startable_blocked_issues if issue in selected_issues
        ]

    def _should_delay_retest(self, item: IssueId, plan: IssueId) -> bool:
        """Return whether the repair of ``item`` would only run the tests again, while more commits are about
        to come.
        """
        state = self._state
        pull = find_repairable_pull(self._caller, item)
        if pull is None or list_flaw_names(pull, state) != [RepairReason.DEPENDENCY_CHANGED]:
            return False
        graph = map_needed_repositories(plan, state)
        repos = {item.repo, *find_reachable(item.repo, graph.__getitem__)}
        running = self._running_issues.intersection(list_run_members(plan, state))
        if any(issue.repo in repos for issue in running):
            return True
        ready = self._backlog.sort_items(self._caller, self.plan, self._selection).ready
        earlier_repairs = (issue for issue in self._issues_to_repair if issue.repo != item.repo)
        return any(
            not self._find_barrier(issue) and not self.find_skip_reason(issue)
            for issue in (
                *(rank.item for rank in ready),
                *self._startable_blocked_issues,
                *earlier_repairs,
            )
            if issue.repo in repos and self.joint_runs.find_plan(issue) == plan
        )

    @cached_property
    def _issues_to_repair(self) -> list[IssueId]:
        return self._backlog.list_repair_issues(self._caller, self.plan, self._selection)

    def find_skip_reason(self, item: IssueId) -> str | None:
        """Return the reason why this slot cannot start ``item`` now, or None if it can.

        When a limit is reached, this is called for every ready issue. So the limits are checked first, and
        only once for each repository.
        """
        state = self._state
        is_repair = item in self._issues_to_repair
        plan = self.joint_runs.find_plan(item)
        if plan and not self._can_join:
            return "joint"
        if obstacle := self._find_cached_repository_obstacle(
            item.repo, is_repair or not needs_new_pull(item, plan, state)
        ):
            return obstacle
        if plan and not is_repair and (joint_wait := self.joint_runs.find_wait_reason(item)):
            return joint_wait
        if plan and is_repair and self._should_delay_retest(item, plan):
            return "later-tests"
        if issue_obstacle := self.budget.find_issue_obstacle(
            self._runner, item, is_named=item == self.issue
        ):
            return issue_obstacle
        if find_intervention_reason(item, state):
            return "stopped"
        if item in self._running_issues:
            return "running"
        if would_push_to_held_pull(item, state, self._backlog.get_work_view(self._caller)):
            return "merging"
        if (
            is_repair
            and (pull := find_repairable_pull(self._caller, item))
            and pull.repo != item.repo
        ):
            return "elsewhere"
        if self._backlog.screening.is_known_untrusted(self._caller, item, trust_agents=False):
            return "unvouched"
        required = collect_required_skills(item, self._known_skills, state) if self.skills else None
        return "no-skill" if required and required.isdisjoint(self.skills) else None

    def _find_reason_to_report(self, item: IssueId) -> str:
        """Return the barrier or skip reason of ``item`` for a message, and note an author who seems to have
        no rights.
        """
        reason = self._find_barrier(item) or self.find_skip_reason(item) or ""
        if reason not in ("unvouched", "unreadable"):
            return reason
        if (author := self._state.items[item].author).login and not author.bot:
            self.presumed_outsiders[item.repo] = author
        return (
            "hidden"
            if self._backlog.screening.are_rights_hidden(self._caller, item.repo)
            else reason
        )

    def _format_next_retry_time(self, repos: Collection[RepoId]) -> str:
        """Return the time at which the runner's first backoff in ``repos`` ends, as text, or an empty string
        if it has none.
        """
        own_backoffs = (
            backoff for backoff in self.budget.account.backoffs if backoff.runner == self._runner
        )
        end_times = [
            backoff.until
            for backoff in own_backoffs
            if backoff.repo in repos and self.budget.now < backoff.until
        ]
        return f"{format_timestamp(min(end_times))[:19]}Z" if end_times else ""

    def explain_no_work(self) -> tuple[str, str]:
        """Return a reason code and a message that explain why no issue can start."""
        caller = self._caller
        backlog = self._backlog
        if obstacle := self.budget.find_runner_obstacle(self._runner):
            return obstacle.value, explain_runner_obstacle(obstacle, self.budget, self._runner)
        sorted_items = backlog.sort_items(caller, self.plan, self._selection)
        if (
            self.issue
            and self.issue in sorted_items.others
            and is_manual_step(self.issue, self._state)
        ):
            return MANUAL_STEP_REASON, explain_manual_step(caller, self.issue)
        items = (
            *self._issues_to_repair,
            *(rank.item for rank in sorted_items.ready),
            *self._startable_blocked_issues,
        )
        reasons = defaultdict[str, list[IssueId]](list)
        for item in items:
            if text := SKIP_REASON_TEXTS.get(self._find_reason_to_report(item)):
                reasons[text].append(item)
        if any(self.find_skip_reason(item) is StartObstacle.PAUSED for item in items):
            return StartObstacle.PAUSED.value, explain_runner_obstacle(
                StartObstacle.PAUSED, self.budget, self._runner
            )
        on_hold = []
        for item in sorted_items.list_with_status(Status.ON_HOLD):
            if find_intervention_reason(item, self._state) is InterventionReason.STOPPED:
                reasons[SKIP_REASON_TEXTS["stopped"]].append(item)
            elif backlog.get_work_view(caller).is_manual_step_due(item):
                reasons[SKIP_REASON_TEXTS[MANUAL_STEP_REASON]].append(item)
            else:
                on_hold.append(item)
        # Master issues, discussions and the like have the status "in progress" too, although nobody works on them.
        reasons["in progress or in review"] = [
            item
            for item in sorted_items.list_with_status(*TAKEN_STATUSES)
            if sorted_items.others[item] is Status.IN_REVIEW or find_taken_reason(item, self._state)
        ]
        reasons["blocked"] = [
            item
            for item in sorted_items.list_with_status(Status.BLOCKED)
            if item not in self._startable_blocked_issues
        ]
        reasons["on hold"] = on_hold
        placeholders = {
            "label": self._state.policy.agent_rules.label,
            "profile": self.budget.profile,
        }
        placeholders["retry"] = self._format_next_retry_time({item.repo for item in items})
        parts = [
            self._describe_issues(issues, text, placeholders)
            for text, issues in reasons.items()
            if issues
        ]
        fallback_text = "the plan has no open work" if self.plan else "no issue is open"
        if sorted_items.others and not self.plan:
            fallback_text = "no open issue is work for an agent"
        if self.issue:
            fallback_text = (
                f"{caller.format_item_name(self.issue)} is closed, or is no work for an agent"
            )
        fault_advice = [
            advice.format_map(placeholders)
            for fault, advice in _ADVICE_BY_FAULT.items()
            if SKIP_REASON_TEXTS[fault] in reasons
        ]
        reason = "nothing-ready"
        if fault_advice:
            reason = StartObstacle.BACKOFF.value
        elif SKIP_REASON_TEXTS[MANUAL_STEP_REASON] in reasons:
            reason = MANUAL_STEP_REASON
        summary = f"Nothing can start: {', '.join(parts) or fallback_text}."
        return reason, " ".join([summary, *fault_advice])

    def _describe_issues(
        self, issues: Sequence[IssueId], text: str, placeholders: Mapping[str, str | None]
    ) -> str:
        """Return the number of ``issues`` and their reason ``text``. A dry run also names the first of them.

        A runner prints its message only once, so names in that message would soon be out of date.
        """
        names = _name_visible_issues(issues, self._caller) if self._should_name_issues else ""
        if not names:
            return f"{len(issues)} {text.format_map(placeholders)}"
        reason, _, advice = text.partition(" (")
        ending = f"; {advice.format_map(placeholders)}" if advice else ")"
        return f"{len(issues)} {reason.format_map(placeholders)} ({names}{ending}"


def _name_visible_issues(issues: Sequence[IssueId], caller: Caller) -> str:
    """Return the names of the first ``issues`` that ``caller`` may see, with the number of the others.

    The names are sorted, since the order of ``issues`` can depend on what happened in hidden repositories.
    """
    visible_issues = sorted(issue for issue in issues if issue.repo in caller.sees)
    named_issues = visible_issues[:_MAX_NAMED_ISSUES]
    names = ", ".join(map(caller.format_item_name, named_issues))
    other_count = len(issues) - len(named_issues)
    return f"{names} and {other_count} more" if names and other_count else names


def _count_closed_pulls(budget: ProfileBudget) -> int:
    """Return how many of the pull requests that the profile ever opened are no longer open.

    A pull request that ecos has not seen yet counts as open while its issue is claimed.
    """
    state = budget.state
    still_open = set[IssueId]()
    for item, run in AGENT_RUNS.of(state).items():
        if run.pull and run.attempts[-1].profile == budget.profile:
            pull = state.items.get(run.pull)
            is_open = pull.is_open_pull if pull else item in CLAIMS.of(state)
            if is_open:
                still_open.add(run.pull)
    return budget.account.opened - len(still_open)
