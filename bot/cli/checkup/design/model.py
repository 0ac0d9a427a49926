"""The description of a set-up, and what the checks say about it."""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from bot.crews.settings import CrewSettings
from bot.record.clients import Grant
from bot.record.session import SessionId
from bot.state.model import State
from bot.vocabulary import Duration


@dataclass(frozen=True, slots=True)
class Group:
    """``machines``: the host of each member. ``voting``: those that are up. ``None`` means unknown.

    With PBFT, ``machines`` has the replicas, and ``executor`` the executor's host. ``liars``: those with a proof.
    """

    machines: Mapping[str, str | None]
    engine: str | None
    endpoints: tuple[str, ...] = ()
    voting: frozenset[str] | None = None
    executor: str | None = None
    liars: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Queues:
    """``idle``: jobs that wait in queues where none runs. ``unread``: for each group of readers, the age of its oldest
    unconfirmed event. ``None`` means unknown.
    """

    local: tuple[str, ...]
    idle: Mapping[str, int] | None
    unread: Mapping[str, Duration] | None


@dataclass(frozen=True, slots=True)
class Setup:
    """Without a ``ledger``, ``state`` has only the policy. ``parties``: how many run the members, if somebody said so.

    ``deciders``: who wrote tasks and decisions, in the eventual sessions that could be read.
    """

    state: State
    ledger: bool
    group: Group | None
    parties: int | None
    request_deadline: Duration
    crews: CrewSettings
    tokens: tuple[Grant, ...]
    queues: Queues
    deciders: Mapping[SessionId, frozenset[str]]

    @property
    def members(self) -> int:
        """Those that can write on GitHub, run jobs and keep sessions. With PBFT only the executor can."""
        return len(self.group.machines) if self.group and self.group.engine != "pbft" else 1

    def workers(self, queue: str) -> list[str]:
        return [one.name for one in self.tokens if queue in one.queues]


class Level(StrEnum):
    WRONG = "wrong"
    WARN = "warn"
    UNCHECKED = "unchecked"
    OK = "ok"


_RAFT = (
    "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), section 2"
)
SOURCES = {
    "even-members": _RAFT,
    "shared-machine": "docs/machines.md#which-to-choose",
    "member-down": "docs/machines.md#when-something-fails",
    "member-lied": "docs/machines.md#pbft",
    "one-endpoint": "docs/machines.md#when-etcd-fails",
    "gate-without-spare": "docs/checks.md#when-ecos-is-down",
    "distrust": _RAFT,
    "request-deadline": "docs/dev/consensus.md#times-and-sizes",
    "model-retries": "docs/reference/configuration.md#rules-of-ecos-wazaa",
    "one-person": "docs/agents.md#add-an-agent",
    "one-holder": "docs/plans.md#find-ready-work",
    "one-token": "docs/machines.md#workers",
    "circle": "docs/plans.md#find-ready-work",
    "no-worker": "docs/machines.md#workers",
    "idle-queue": "docs/machines.md#workers",
    "unread-events": "docs/reference/events.md#from-redis",
    "session-copies": "docs/agents.md#two-strategies",
    "session-eventual": "docs/agents.md#two-strategies",
    "session-strong": "docs/reference/limits.md#sizes",
    "unchecked": "docs/machines.md#check-the-design",
}
"""All rules."""
NAME_THE_LEDGER = "Run this on the bot's machine, with its ECOS_DATA_DIR."
START_THE_BOT = "Run this on the bot's machine while the bot runs."


@dataclass(frozen=True, slots=True)
class Finding:
    """``id``: a rule, or ``rule:subject``."""

    id: str
    reason: str
    mend: str = ""
    level: Level = Level.WARN

    @property
    def rule(self) -> str:
        return self.id.partition(":")[0]

    def is_named(self, name: str) -> bool:
        return self.level is not Level.OK and name.casefold() in (self.rule, self.id.casefold())


def unchecked(what: str, reason: str, mend: str = NAME_THE_LEDGER) -> Finding:
    return Finding(f"unchecked:{what}", reason, mend, Level.UNCHECKED)
