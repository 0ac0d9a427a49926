"""The data types of ``ecos wazaa``: the description of a set-up, and the diagnoses of the checks."""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from bot.basics.vocabulary import Duration
from bot.crews.settings import CrewSettings
from bot.record.clients import ApiTokenGrant
from bot.record.session import SessionId
from bot.state.model import State


@dataclass(frozen=True, slots=True)
class GroupLayout:
    """The members of a group, the machines that they run on, and their consensus engine."""

    machines: Mapping[str, str | None]
    """The host of each member, or None where it is unknown. With PBFT, only the replicas are listed here."""
    engine: str | None
    """The consensus engine, such as "raft", "etcd" or "pbft", or None if it is unknown."""
    endpoints: tuple[str, ...] = ()
    """The addresses of etcd, if the group uses it."""
    voting: frozenset[str] | None = None
    """The names of the members that are up, or None if that is unknown."""
    executor: str | None = None
    """The host of the executor of a PBFT group."""
    liars: tuple[str, ...] = ()
    """The names of the PBFT replicas that are proven to have lied."""


@dataclass(frozen=True, slots=True)
class QueueOverview:
    """What is known about the job queues and the readers of events."""

    local: tuple[str, ...]
    """The queues whose jobs the bot runs itself."""
    idle: Mapping[str, int] | None
    """The number of waiting jobs in each queue in which no job runs, or None if that is unknown."""
    unread: Mapping[str, Duration] | None
    """For each group of readers, the age of its oldest unconfirmed event, or None if that is unknown."""


@dataclass(frozen=True, slots=True)
class InspectedSetup:
    """Everything about an installation of ecos that the design checks look at."""

    state: State
    """The state from the ledger. Without a ledger, it has only the policy."""
    ledger: bool
    """Whether a ledger was found."""
    group: GroupLayout | None
    parties: int | None
    """The number of parties that run the members, if the user has stated it."""
    request_deadline: Duration
    crews: CrewSettings
    tokens: tuple[ApiTokenGrant, ...]
    queues: QueueOverview
    deciders: Mapping[SessionId, frozenset[str]]
    """For each eventually consistent session that could be read, the participants who took tasks or wrote decisions."""

    @property
    def acting_member_count(self) -> int:
        """The number of members that can write on GitHub, run jobs and keep sessions. With PBFT, only the
        executor can.
        """
        return len(self.group.machines) if self.group and self.group.engine != "pbft" else 1

    def list_worker_tokens(self, queue: str) -> list[str]:
        """Return the names of the tokens that may take jobs from ``queue``."""
        return [token.name for token in self.tokens if queue in token.queues]


class DiagnosisLevel(StrEnum):
    WRONG = "wrong"
    WARN = "warn"
    UNCHECKED = "unchecked"
    OK = "ok"


_RAFT_PAPER = "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), section 2"
SOURCE_BY_RULE = {
    "even-members": _RAFT_PAPER,
    "shared-machine": "docs/reference/machines.md#which-to-choose",
    "member-down": "docs/reference/machines.md#when-something-fails",
    "member-lied": "docs/reference/machines.md#pbft",
    "one-endpoint": "docs/reference/machines.md#when-etcd-fails",
    "gate-without-spare": "docs/reference/checks.md#when-ecos-is-down",
    "distrust": _RAFT_PAPER,
    "request-deadline": "docs/dev/consensus.md#times-and-sizes",
    "model-retries": "docs/reference/configuration.md#rules-of-ecos-wazaa",
    "one-person": "docs/reference/agents.md#add-an-agent",
    "one-holder": "docs/reference/plans.md#find-ready-work",
    "one-token": "docs/reference/machines.md#workers",
    "circle": "docs/reference/plans.md#find-ready-work",
    "no-worker": "docs/reference/machines.md#workers",
    "idle-queue": "docs/reference/machines.md#workers",
    "unread-events": "docs/reference/events.md#from-redis",
    "session-copies": "docs/reference/agents.md#two-strategies",
    "session-eventual": "docs/reference/agents.md#two-strategies",
    "session-strong": "docs/reference/limits.md#sizes",
    "unchecked": "docs/reference/machines.md#check-the-design",
}
"""Every rule of ``ecos wazaa``, with the paper or the page of the documentation that explains it."""
USE_LEDGER_ADVICE = "Run this on the bot's machine, with its ECOS_DATA_DIR."
START_BOT_ADVICE = "Run this on the bot's machine while the bot runs."


@dataclass(frozen=True, slots=True)
class DesignDiagnosis:
    """One result of a design check of ``ecos wazaa``."""

    id: str
    """The name of the rule, or ``rule:subject``."""
    reason: str
    mend: str = ""
    """The advice on how to fix the problem."""
    level: DiagnosisLevel = DiagnosisLevel.WARN

    @property
    def rule(self) -> str:
        return self.id.partition(":")[0]

    def is_accepted_by(self, name: str) -> bool:
        """Return whether ``--accept name`` covers this diagnosis, by its rule or its full id. It never covers a
        passed check.
        """
        return self.level is not DiagnosisLevel.OK and name.casefold() in (self.rule, self.id.casefold())


def report_unchecked(subject: str, reason: str, advice: str = USE_LEDGER_ADVICE) -> DesignDiagnosis:
    """Return a diagnosis which says that ``subject`` could not be checked, and why."""
    return DesignDiagnosis(f"unchecked:{subject}", reason, advice, DiagnosisLevel.UNCHECKED)
