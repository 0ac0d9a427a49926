"""Finds the reasons why the policy's ``agent_rules`` keep an agent from taking an issue.

The functions are pure, so they find only the reasons that the state shows.
"""

from collections.abc import Collection
from enum import StrEnum
from typing import ClassVar

from bot.basics.vocabulary import IssueId
from bot.record.kind import kind
from bot.record.message import Message
from bot.record.policy import AgentRules
from bot.state.feature_tables.agents import PROFILES, build_roster
from bot.state.feature_tables.approvals import needs_approval
from bot.state.feature_tables.claims import TERMINAL_HOLDER, ClaimHolder, get_stored_marks
from bot.state.feature_tables.run_requests import (
    find_script,
    is_meant_for_runner,
)
from bot.state.model import State
from bot.text.skills import hash_skill
from bot.work.manual_steps import is_manual_step
from bot.work.status import is_open_issue_in_served_repo


class AgentBarrier(StrEnum):
    """A reason why an agent may not take or finish an issue."""

    PAUSED = "paused"
    NO_CAPACITY = "no-capacity"
    NO_LABEL = "no-label"
    UNAPPROVED = "unapproved"
    NO_SKILL = "no-skill"
    UNREADABLE = "unreadable"


@kind("work-barred")
class WorkBarred(Message):
    """The refusal that says that ``agent`` may not take or finish ``item``, because of ``barrier``."""

    failed: ClassVar[bool] = True

    item: IssueId
    barrier: AgentBarrier
    agent: str


class BarrierChecker:
    """Finds the barriers that keep one worker from issues, in one state. People and the terminal have none."""

    def __init__(self, worker: ClaimHolder, state: State) -> None:
        is_agent = worker.agent and worker != TERMINAL_HOLDER
        self.rules = rules = state.policy.agent_rules if is_agent else AgentRules()
        self._state = state
        self._agent = worker.agent
        self._is_agent = bool(is_agent)
        profile = build_roster(state).get(worker.agent) if rules.obey_roster else None
        self.capacity = profile.capacity if profile else None
        """The number of issues that the worker may hold at once, or ``None`` if there is no limit."""
        self._worker_skills = {hash_skill(skill) for skill, _ in profile.skills} if profile else set()
        self._roster_skills = {*collect_roster_skills(state)} if rules.obey_roster else set()

    def find_barrier(self, item: IssueId) -> AgentBarrier | None:
        """Return the barrier that keeps the worker from ``item``, or ``None`` if there is none."""
        if barrier := self._find_policy_barrier(item):
            return barrier
        if self.rules.obey_roster and self._lacks_skill(item):
            return AgentBarrier.NO_SKILL
        return None

    def _find_policy_barrier(self, item: IssueId) -> AgentBarrier | None:
        if self._is_agent and find_script(item, self._state) not in ("", self._agent):
            return AgentBarrier.NO_LABEL
        if not (self.rules.label or self.rules.approve_filed):
            return None
        return find_policy_barrier(item, self._state, self._agent)

    def _lacks_skill(self, item: IssueId) -> bool:
        required = collect_required_skills(item, self._roster_skills, self._state)
        return bool(required) and required.isdisjoint(self._worker_skills)


class RunnerBarrierChecker(BarrierChecker):
    """Finds the barriers that keep a runner from issues."""

    def __init__(
        self, worker: ClaimHolder, state: State, skills: Collection[str], requested_issue: IssueId | None
    ) -> None:
        super().__init__(worker, state)
        self._profile_skills = skills
        """The digests of the skills in the operator's profile, which count as if the roster had them."""
        self._requested_issue = requested_issue
        """For a dry run, the issue that the operator is about to request."""

    def _find_policy_barrier(self, item: IssueId) -> AgentBarrier | None:
        if item == self._requested_issue:
            return _find_approval_barrier(item, self._state)
        return find_runner_barrier(item, self._state, self._agent)

    def _lacks_skill(self, item: IssueId) -> bool:
        """Return whether the runner's agent has none of the skills that ``item`` requires.

        An agent without skills in the roster is kept only from work for which another member has a skill.
        """
        required = collect_required_skills(item, self._roster_skills, self._state)
        if not required.isdisjoint(self._profile_skills):
            return False
        if self._worker_skills:
            return super()._lacks_skill(item)
        return not required.isdisjoint(self._roster_skills)


def find_policy_barrier(item: IssueId, state: State, agent: str = "") -> AgentBarrier | None:
    """Return the barrier that keeps ``agent`` from ``item`` regardless of skills: a missing label or approval.

    If ``agent`` is empty, the answer is for an agent in general. An agent that connects by itself needs a
    label only if the policy names one.
    """
    if state.policy.agent_rules.label:
        return find_runner_barrier(item, state, agent)
    return _find_approval_barrier(item, state)


def find_runner_barrier(item: IssueId, state: State, agent: str = "") -> AgentBarrier | None:
    """Return the barrier that keeps a runner with the profile ``agent``, or with any profile, from ``item``."""
    if not is_meant_for_runner(item, agent, state):
        return AgentBarrier.NO_LABEL
    return _find_approval_barrier(item, state)


def _find_approval_barrier(item: IssueId, state: State) -> AgentBarrier | None:
    return AgentBarrier.UNAPPROVED if needs_approval(item, state) else None


def collect_roster_skills(state: State) -> dict[str, str]:
    """Return the names of all skills in the roster, keyed by their digests."""
    all_profiles = (*state.policy.profiles, *PROFILES.of(state).values())
    return {hash_skill(skill): skill for profile in all_profiles for skill, _ in profile.skills}


def collect_required_skills(item: IssueId, known_skills: Collection[str], state: State) -> frozenset[str]:
    """Return the digests of the skills that the labels of ``item`` require.

    A plain label counts as a skill if it is among ``known_skills``.
    """
    marks = get_stored_marks(item, state).marks
    return frozenset((*marks.skills, *(label for label in marks.labels if label in known_skills)))


def list_agent_issues(state: State) -> list[IssueId]:
    """Return the open issues that the policy lets a runner take once they are ready."""
    issues = (item for item in state.items if is_open_issue_in_served_repo(item, state))
    return sorted(
        item for item in issues if find_runner_barrier(item, state) is None and not is_manual_step(item, state)
    )
