"""Selects the issue that a runner's slot works on next, or explains why there is none."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from functools import cached_property

from bot.api.caller import Caller
from bot.basics.record import replace
from bot.basics.vocabulary import Instant, IssueId, RepoId
from bot.features.agents.runs.bookings.limits import list_running_bookings
from bot.features.agents.runs.service.known_runners import describe_runner
from bot.features.agents.runs.service.obstacle_texts import explain_runner_obstacle
from bot.features.agents.runs.service.requesting import explain_manual_step
from bot.features.agents.runs.service.shared_run_selection import build_preview_state
from bot.features.agents.runs.shared_run_lookup import SharedRunLookup
from bot.features.agents.runs.shared_run_rules import map_needed_repositories
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.chain import choose_in_chain
from bot.features.agents.runs.turns.live_facts import Runner
from bot.features.agents.runs.turns.start import StartChecker
from bot.features.agents.tools.backlog import RankedBacklog
from bot.features.agents.tools.repairs import find_repairable_pull
from bot.features.agents.tools.screening import HIDDEN_RIGHTS_TEXT
from bot.messaging.events.formats import format_timestamp
from bot.record.clients import MACHINE_FAULTS, AgentAttemptEnding
from bot.record.snapshots import Actor
from bot.runner_api import runs as types
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt, find_last_set_up_fault
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS, find_unapproved_workflows
from bot.state.feature_tables.repair_causes import list_flaw_names
from bot.state.feature_tables.repairs import RepairReason
from bot.state.feature_tables.shared_runs import SHARED_RUNS, list_run_members
from bot.state.feature_tables.taken import find_taken_reason
from bot.work.graph import find_reachable
from bot.work.manual_steps import is_manual_step
from bot.work.ranking import ItemFilter
from bot.work.reasons import TAKEN_STATUSES, WorkStatus
from bot.work.status import WorkModel
from bot.work.stops import find_stopped_plan, has_own_stop

_MAX_NAMED_ISSUES = 3
"""The most issues that a dry run names for each reason."""
MANUAL_STEP_REASON = TurnCause.MANUAL_STEP.value
"""The reason code while a person's step is due. A waiting runner prints its message again when the code changes."""
NOTHING_READY_REASONS = ("nothing-ready", MANUAL_STEP_REASON)
"""The reason codes which say that the runner could work, but no issue is ready for it."""
SKIP_REASON_TEXTS = {
    TurnCause.UNVOUCHED: "written by somebody without triage access (read it, then comment `/ecos approve-text`)",
    TurnCause.NO_LABEL: "without the label {label}",
    TurnCause.UNAPPROVED: "filed by ecos or an agent, and not approved (read it, then comment `/ecos approve-text`)",
    TurnCause.NOT_ALLOWED: "waiting for you to allow somebody else's request (see `ecos brief`)",
    TurnCause.HIDDEN_RIGHTS: HIDDEN_RIGHTS_TEXT,
    TurnCause.NO_SKILL: "in need of other skills",
    TurnCause.DECLINED: "given up by this agent (`/ecos release` offers it again)",
    TurnCause.STOPPED: "stopped (`ecos release` for the stopped issue or plan ends that)",
    TurnCause.HELD: "on hold",
    TurnCause.MANUAL_STEP: "for a person (do the manual task that `ecos brief` names, then close it)",
    TurnCause.WORKFLOWS: "with a changed workflow or local action (`ecos approve --workflows PLAN` shows it)",
    TurnCause.KEPT_ELSEWHERE: "left to the runner that keeps the approved work",
    TurnCause.ELSEWHERE: "with a pull request in another repository",
    TurnCause.MERGING: "with a pull request that waits to be merged",
    TurnCause.OTHER_PROFILE: "meant for another profile",
    TurnCause.HIDDEN_SOURCE: "with a source whose code its readers may not see (`ecos why` says what to do)",
    TurnCause.UNSEEN_SOURCE: "with a source that this runner's token does not cover",
    TurnCause.FIRST_AHEAD: "waiting until the same change has worked in one repository",
    TurnCause.FAILED_ALIKE: "waiting since the same change has failed in three repositories (answer a question there)",
    TurnCause.RUNNING: "still running",
    TurnCause.RESERVED: "left to the fallback (`ecos run status` shows its state)",
    TurnCause.LATER_TESTS: "to be tested again once the other issues are in the pull request",
    TurnCause.NEXT_OCCURRENCE: "waiting for a merge, since two pull requests would block each other "
    "(merge the open ones)",
    TurnCause.CLOSED_PULL: "held since the plan's pull request was closed (reopen it, or answer the question)",
    TurnCause.BACKOFF: "in a repository where this machine just failed",
    TurnCause.BASE: "in a repository whose base branch fails its set-up or tests",
    TurnCause.SLOTS_PER_REPOSITORY: "at the limit slots-per-repository",
    TurnCause.OPEN_PULL_REQUESTS: "at the limit open-pull-requests (review one)",
}
"""For each reason to skip an issue, the words that follow the number of such issues in a message."""
_ADVICE_BY_FAULT = {
    TurnCause.BACKOFF: "The next try is at {retry}.\nRetry now: `ecos run resume {profile}`",
    TurnCause.BASE: "Check the commands and the branch. "
    "The runner tests that branch again after each new commit or command.\n"
    "Let the agent find commands: `ecos run tests {repository} --ask-agent`\n"
    "Start an issue that fixes the branch: `ecos run ISSUE --agent {profile}`",
}
"""For each fault of a repository, the sentences that follow the numbers of issues in a message."""
_LOCAL_FILE_ADVICE = (
    "A local file of {repository} cannot be supplied: create its source, or correct `local_files` in the profile."
)


class IssueSelector:
    """Selects the next issue for a runner's request for work, or explains why no issue can start.

    A selector is valid for one state only, so use it before the next ``await``.
    """

    def __init__(
        self,
        caller: Caller,
        params: types.Next,
        backlog: RankedBacklog,
        chain: Sequence[Runner] = (),
        *,
        is_preview: bool = False,
    ) -> None:
        """``chain`` has the runner's profiles if it has fallbacks. The agent of ``caller`` is one of them."""
        self.presumed_outsiders = dict[RepoId, Actor]()
        """For each repository, an author whom :meth:`explain_no_work` assumed to have no rights."""
        self.passed_over = list[IssueId]()
        """The issues at which :meth:`explain_no_work` found no obstacle."""
        self._caller = caller
        self._runner = params.runner
        self._backlog = backlog
        self._state = caller.state
        self._should_name_issues = is_preview and not params.issue
        runner = describe_runner(caller, params)
        if is_preview and caller.for_terminal and (runner.plan or runner.issue):
            runner = replace(runner, people=None)  # The real run would allow what it names.
        self.plan = runner.plan
        self.issue = runner.issue
        work = backlog.get_work_view(caller)
        if is_preview and params.together is not None:
            work = WorkModel(build_preview_state(caller, params), work.sees, caller.ports.now())
        self.shared_runs = SharedRunLookup(work)
        self._has_shared_runs = bool(SHARED_RUNS.of(work.state))
        repos = None if caller.works == caller.sees else caller.works
        self._selection = ItemFilter(repos, only=self.issue)
        now = caller.ports.now()
        rights = backlog.screening.get_current_rights(now)
        self._chain = [StartChecker(work, member, rights, now) for member in chain]
        self.checker = StartChecker(
            work,
            runner,
            rights,
            now,
            issue_to_request=self.issue if is_preview and caller.for_terminal else None,
        )
        self.budget = self.checker.budget

    def find_best_issue(self, tried: Collection[IssueId]) -> IssueId | None:
        """Return the issue to start next, other than those in ``tried``, or None if no issue can start.

        An issue whose last attempts showed a fault comes last, since the issue itself may be the cause.
        """
        find_obstacle = self.checker.find_runner_obstacle
        is_limited = find_obstacle() is not None
        if is_limited and all(map(find_obstacle, KEPT_WORKFLOWS.of(self._state))):
            return None
        faulty_issues: dict[IssueId, Instant] = {}
        runs = AGENT_RUNS.of(self._state)

        def should_skip(item: IssueId) -> bool:
            if item in tried or (is_limited and find_obstacle(item)) or self.find_skip_reason(item):
                return True
            last_attempts = runs[item].attempts[-2:] if item in runs else ()
            if self._has_shown_fault(last_attempts):
                faulty_issues[item] = last_attempts[-1].began
            return item in faulty_issues

        selection = replace(self._selection, unblocked=tuple(self._startable_blocked_issues))
        best = self._backlog.find_best_issue(
            self._caller, self.plan, selection, should_skip, self.checker.eligibility.barriers
        )
        return best.item if best else min(faulty_issues, key=faulty_issues.__getitem__, default=None)

    def _has_shown_fault(self, last_two: Sequence[AgentAttempt]) -> bool:
        """Return whether an issue's last attempt hit a fault of the paused profile, or its last two a fault
        of the machine.
        """
        if self.budget.account.pause and last_two and last_two[-1].ending is AgentAttemptEnding.AGENT_FAILED:
            return True
        return sum(attempt.ending in MACHINE_FAULTS for attempt in last_two) == 2

    @cached_property
    def _startable_blocked_issues(self) -> list[IssueId]:
        """The selected issues that are blocked for everybody else, but may begin in their shared run."""
        if not self._has_shared_runs:
            return []
        # The board keeps each status, while the lookup would compute those of all issues anew.
        selected_issues = self._backlog.sort_items(self._caller, self.plan, self._selection)
        return self.shared_runs.list_startable_blocked_issues({*selected_issues.list_with_status(WorkStatus.BLOCKED)})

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
        running = {booking.item for booking in list_running_bookings(state)}
        running.intersection_update(list_run_members(plan, state))
        if any(issue.repo in repos for issue in running):
            return True
        ready = self._backlog.sort_items(self._caller, self.plan, self._selection).ready
        earlier_repairs = (issue for issue in self._issues_to_repair if issue.repo != item.repo)
        return any(
            not self.find_skip_reason(issue)
            for issue in (*(rank.item for rank in ready), *self._startable_blocked_issues, *earlier_repairs)
            if issue.repo in repos and self.shared_runs.find_plan(issue) == plan
        )

    @cached_property
    def _issues_to_repair(self) -> list[IssueId]:
        return self._backlog.list_repair_issues(self._caller, self.plan, self._selection)

    def has_turn_at(self, item: IssueId, pull: IssueId | None) -> bool:
        """Return whether ``item`` is for the caller's profile, and not for another one of its runner."""
        return not self._chain or choose_in_chain(self._chain, item, pull).profile == self.budget.profile

    def find_skip_reason(self, item: IssueId) -> TurnCause | None:
        """Return the reason why this slot cannot start ``item`` now, or None if it can."""
        plan = self.shared_runs.find_plan(item)
        pull = find_repairable_pull(self._caller, item) if item in self._issues_to_repair else None
        if not self.has_turn_at(item, pull):
            return TurnCause.RESERVED
        if obstacle := self.checker.find_issue_obstacle(item, plan, pull):
            return obstacle
        if plan and pull and self._should_delay_retest(item, plan):
            return TurnCause.LATER_TESTS
        return None

    def _find_reason_to_report(self, item: IssueId) -> TurnCause | None:
        """Return the skip reason of ``item``. Note an item without one, and an author who seems to lack rights."""
        reason = self.find_skip_reason(item)
        author = self._state.items[item].author
        if reason is None:
            self.passed_over.append(item)
        elif reason in (TurnCause.UNVOUCHED, TurnCause.NOT_ALLOWED) and author.login and not author.bot:
            self.presumed_outsiders[item.repo] = author
        return reason

    def _format_next_retry_time(self, repos: Collection[RepoId]) -> str:
        """Return the time at which the runner's first backoff in ``repos`` ends, as text, or an empty string
        if it has none.
        """
        own_backoffs = (backoff for backoff in self.budget.account.backoffs if backoff.runner == self._runner)
        end_times = [
            backoff.until for backoff in own_backoffs if backoff.repo in repos and self.budget.now < backoff.until
        ]
        return f"{format_timestamp(min(end_times))[:19]}Z" if end_times else ""

    def explain_no_work(self) -> tuple[str, str]:
        """Return a reason code and a message that explain why no issue can start."""
        caller = self._caller
        backlog = self._backlog
        if obstacle := self.checker.find_runner_obstacle():
            return obstacle.value, explain_runner_obstacle(obstacle, self.budget, self._runner)
        sorted_items = backlog.sort_items(caller, self.plan, self._selection)
        if self.issue and self.issue in sorted_items.others and is_manual_step(self.issue, self._state):
            return MANUAL_STEP_REASON, explain_manual_step(caller, self.issue)
        items = (*self._issues_to_repair, *(rank.item for rank in sorted_items.ready), *self._startable_blocked_issues)
        reasons = defaultdict[str, list[IssueId]](list)
        for item in items:
            if (cause := self._find_reason_to_report(item)) in SKIP_REASON_TEXTS:
                reasons[SKIP_REASON_TEXTS[cause]].append(item)
        if any(self.find_skip_reason(item) is TurnCause.PAUSED for item in items):
            return TurnCause.PAUSED.value, explain_runner_obstacle(TurnCause.PAUSED, self.budget, self._runner)
        on_hold = []
        work = backlog.get_work_view(caller)
        for item in sorted_items.list_with_status(WorkStatus.ON_HOLD):
            if has_own_stop(item, self._state) or find_stopped_plan(item, work):
                reasons[SKIP_REASON_TEXTS[TurnCause.STOPPED]].append(item)
            elif find_unapproved_workflows(item, self._state):
                reasons[SKIP_REASON_TEXTS[TurnCause.WORKFLOWS]].append(item)
            elif work.is_manual_step_due(item):
                reasons[SKIP_REASON_TEXTS[TurnCause.MANUAL_STEP]].append(item)
            else:
                on_hold.append(item)
        # Master issues, discussions and the like have the status "in progress" too, although nobody works on them.
        reasons["in progress or in review"] = [
            item
            for item in sorted_items.list_with_status(*TAKEN_STATUSES)
            if sorted_items.others[item] is WorkStatus.IN_REVIEW or find_taken_reason(item, self._state)
        ]
        reasons["blocked"] = [
            item
            for item in sorted_items.list_with_status(WorkStatus.BLOCKED)
            if item not in self._startable_blocked_issues
        ]
        reasons[SKIP_REASON_TEXTS[TurnCause.HELD]] += on_hold
        return self._describe_reasons(reasons, {item.repo for item in items}, has_other_items=bool(sorted_items.others))

    def _describe_reasons(
        self, reasons: Mapping[str, Sequence[IssueId]], repos: set[RepoId], *, has_other_items: bool
    ) -> tuple[str, str]:
        """Return the reason code and the message for the issues that cannot start, which ``reasons`` has by text.

        ``repos`` are the repositories with ready issues.
        """
        caller = self._caller
        placeholders = {"label": self._state.policy.agent_rules.runner_label, "profile": self.budget.profile}
        placeholders["retry"] = self._format_next_retry_time(repos)
        waiting = (item.repo for item in reasons.get(SKIP_REASON_TEXTS[TurnCause.BASE], ()) if item.repo in caller.sees)
        placeholders["repository"] = "OWNER/REPO"
        advice_by_fault = dict(_ADVICE_BY_FAULT)
        if (repo := next(waiting, None)) is not None:
            placeholders["repository"] = str(self._state.repositories[repo].snapshot.name)
            if (set_up_fault := find_last_set_up_fault(repo, self._state)) and set_up_fault.local_file:
                advice_by_fault[TurnCause.BASE] = _LOCAL_FILE_ADVICE
        parts = [self._describe_issues(issues, text, placeholders) for text, issues in reasons.items() if issues]
        fallback_text = "the plan has no open work" if self.plan else "no issue is open"
        if has_other_items and not self.plan:
            fallback_text = "no open issue is work for an agent"
        if self.issue and self.issue in self._state.items and self._state.items[self.issue].is_open_pull:
            fallback_text = f"no repair of {caller.format_item_name(self.issue)} is due now"
        elif self.issue:
            fallback_text = f"{caller.format_item_name(self.issue)} is closed, or is no work for an agent"
        fault_advice = [
            advice.format_map(placeholders)
            for fault, advice in advice_by_fault.items()
            if SKIP_REASON_TEXTS[fault] in reasons
        ]
        reason = "nothing-ready"
        if fault_advice:
            reason = TurnCause.BACKOFF.value
        elif SKIP_REASON_TEXTS[TurnCause.MANUAL_STEP] in reasons:
            reason = MANUAL_STEP_REASON
        summary = f"Nothing can start: {', '.join(parts) or fallback_text}."
        return reason, " ".join([summary, "\n".join(fault_advice)]).rstrip()

    def _describe_issues(self, issues: Sequence[IssueId], text: str, placeholders: Mapping[str, str | None]) -> str:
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
