"""What the policy's ``agent_rules`` keep an agent from taking, as far as the state says. Pure."""

from collections.abc import Collection
from enum import StrEnum
from functools import lru_cache
from typing import ClassVar

from bot.record.kind import kind
from bot.record.message import Message
from bot.record.policy import AgentRules
from bot.state.feature_tables.agents import PROFILES, profiles
from bot.state.feature_tables.approvals import awaits_approval, has_label
from bot.state.feature_tables.claims import TERMINAL, Holder, marked
from bot.state.model import State
from bot.text.skills import digest, label_digest
from bot.vocabulary import IssueId

_label_digest = lru_cache(maxsize=1)(label_digest)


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
        is_agent = worker.agent and worker != TERMINAL
        self.rules = rules = state.policy.agent_rules if is_agent else AgentRules()
        self._state, self._screens = state, rules.label or rules.approve_filed
        profile = profiles(state).get(worker.agent) if rules.obey_roster else None
        self.capacity = profile.capacity if profile else None
        self._own = {digest(skill) for skill, _ in profile.skills} if profile else None
        self._named = {*skill_names(state)} if profile else set()

    def at(self, item: IssueId) -> Barrier | None:
        if self._screens and (barrier := policy_barrier(item, self._state)):
            return barrier
        if self._own is not None:
            required = required_skills(item, self._named, self._state)
            if required and required.isdisjoint(self._own):
                return Barrier.NO_SKILL
        return None


def policy_barrier(item: IssueId, state: State) -> Barrier | None:
    """What keeps all agents from ``item``."""
    label = state.policy.agent_rules.label
    if label and not has_label(item, _label_digest(label), state):
        return Barrier.NO_LABEL
    return Barrier.UNAPPROVED if awaits_approval(item, state) else None


def skill_names(state: State) -> dict[str, str]:
    """The skills that the roster names, by digest."""
    named = (*state.policy.profiles, *PROFILES.of(state).values())
    return {digest(skill): skill for profile in named for skill, _ in profile.skills}


def required_skills(item: IssueId, named: Collection[str], state: State) -> frozenset[str]:
    """Digests. A plain label counts if it is among the ``named`` skills."""
    marks = marked(item, state).marks
    return frozenset((*marks.skills, *(label for label in marks.labels if label in named)))
