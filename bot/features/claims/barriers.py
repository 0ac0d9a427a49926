"""What the policy's ``agent_rules`` keep an agent from taking, as far as the state says. Pure."""

from collections.abc import Collection
from enum import StrEnum
from typing import ClassVar

from bot.record.kind import kind
from bot.record.message import Message
from bot.record.policy import AgentRules
from bot.state.feature_tables.agents import PROFILES, build_roster
from bot.state.feature_tables.approvals import needs_approval
from bot.state.feature_tables.claims import TERMINAL_HOLDER, Holder, get_stored_marks
from bot.state.feature_tables.run_requests import is_run_requested, lacks_required_label
from bot.state.model import State
from bot.text.skills import digest
from bot.vocabulary import IssueId


class Barrier(StrEnum):
    PAUSED = "paused"
    NO_CAPACITY = "no-capacity"
    NO_LABEL = "no-label"
    UNAPPROVED = "unapproved"
    NO_SKILL = "no-skill"
    UNREADABLE = "unreadable"


@kind("work-barred")
class WorkBarred(Message):
    """``agent`` may not take or finish ``item``."""

    failed: ClassVar[bool] = True

    item: IssueId
    barrier: Barrier
    agent: str


class Barriers:
    """For one worker, in one state. People and the terminal have none. ``capacity`` is ``None`` without a limit."""

    def __init__(self, worker: Holder, state: State) -> None:
        is_agent = worker.agent and worker != TERMINAL_HOLDER
        self.rules = rules = state.policy.agent_rules if is_agent else AgentRules()
        self._state = state
        self._screens = rules.label or rules.approve_filed
        self._agent = worker.agent
        profile = build_roster(state).get(worker.agent) if rules.obey_roster else None
        self.capacity = profile.capacity if profile else None
        self._own = {digest(skill) for skill, _ in profile.skills} if profile else set()
        self._named = {*skill_names(state)} if rules.obey_roster else set()

    def at(self, item: IssueId) -> Barrier | None:
        if self._screens and (barrier := self._find_policy_barrier(item)):
            return barrier
        if self.rules.obey_roster and self._lacks_skill(item):
            return Barrier.NO_SKILL
        return None

    def _find_policy_barrier(self, item: IssueId) -> Barrier | None:
        return policy_barrier(item, self._state, self._agent)

    def _lacks_skill(self, item: IssueId) -> bool:
        required = required_skills(item, self._named, self._state)
        return bool(required) and required.isdisjoint(self._own)


class RunnerBarriers(Barriers):
    """For a runner. ``skills``: digests from the operator's profile, which count as if the roster had them.

    ``named``: an issue that the operator is about to request, for a dry run.
    """

    def __init__(
        self, worker: Holder, state: State, skills: Collection[str], named: IssueId | None
    ) -> None:
        super().__init__(worker, state)
        self._skills = skills
        self._requested = named

    def _find_policy_barrier(self, item: IssueId) -> Barrier | None:
        if item == self._requested:
            return _find_approval_barrier(item, self._state)
        return super()._find_policy_barrier(item)

    def _lacks_skill(self, item: IssueId) -> bool:
        """An agent without skills in the roster is kept only from work that another member has a skill for."""
        required = required_skills(item, self._named, self._state)
        if not required.isdisjoint(self._skills):
            return False
        if self._own:
            return super()._lacks_skill(item)
        return not required.isdisjoint(self._named)


def policy_barrier(item: IssueId, state: State, agent: str = "") -> Barrier | None:
    """What keeps ``agent`` from ``item`` whatever its skills. Without a name, that of any agent."""
    if lacks_required_label(item, state) and not is_run_requested(item, agent, state):
        return Barrier.NO_LABEL
    return _find_approval_barrier(item, state)


def _find_approval_barrier(item: IssueId, state: State) -> Barrier | None:
    return Barrier.UNAPPROVED if needs_approval(item, state) else None


def skill_names(state: State) -> dict[str, str]:
    """The skills that the roster names, by digest."""
    named = (*state.policy.profiles, *PROFILES.of(state).values())
    return {digest(skill): skill for profile in named for skill, _ in profile.skills}


def required_skills(item: IssueId, named: Collection[str], state: State) -> frozenset[str]:
    """Digests. A plain label counts if it is among the ``named`` skills."""
    marks = get_stored_marks(item, state).marks
    return frozenset((*marks.skills, *(label for label in marks.labels if label in named)))
