"""Defines the kinds of entries in the log, in the order in which one delivery causes them.

``Received`` → ``Decided`` → (``Attempting`` → ``Done`` | ``Failed``)* → ``RepeatedWriteChecked``? A cause
that cannot be decided gets ``Parked`` instead.
"""

from enum import StrEnum

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import (
    AttemptId,
    CommentId,
    DeliveryId,
    Index,
    Instant,
    IssueId,
    ReplicaId,
    RepoId,
    Term,
    TextId,
)
from bot.record.action import Action, ActionId
from bot.record.clients import ApiTokenAddedOrRevoked, InboxMarkedRead
from bot.record.detail import Details
from bot.record.fact import Fact
from bot.record.group import ReplicaGroupChanged
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.record.observed import DecisionObservations
from bot.record.policy import ConfigFile, ConfigFileLocation, Policy
from bot.record.text import Place


@kind("term-started")
class TermStarted(Record):
    """The log entry that says that a replica became leader. Everything that it writes from here on has this term."""

    term: Term
    replica: ReplicaId


@kind("membership-changed")
class MembershipChanged(Record):
    """The log entry at which the members of the group change. ``change`` describes how, in the consensus
    engine's terms.
    """

    change: str


@kind("policy-adopted")
class PolicyAdopted(Record):
    """The log entry that puts a new policy into effect."""

    hash: str
    policy: Policy


@kind("files-read")
class ConfigFilesRead(Record):
    """The log entry with the repositories' configuration files that are new or changed. A deleted file is ``None``."""

    files: tuple[tuple[ConfigFileLocation, ConfigFile | None], ...]


@kind("received")
class Received(Record):
    """The log entry that stores an incoming event, which then waits for its decision.

    The entry's key is the cause: the app id and the delivery GUID, or an id made by ecos if the event is not
    a webhook.
    """

    inbound: Inbound


def make_webhook_cause(app: int, delivery: DeliveryId) -> str:
    """Return the cause of a webhook of the App, which is the key of its entries in the log."""
    return f"{app}:{delivery}"


@kind("delivery-missed")
class DeliveryMissed(Record):
    """The log entry that notes a webhook which GitHub sent but which is not in the log.

    From here on ecos tries to get the webhook. The entry's key is the webhook's cause, so that whatever
    arrives later follows it.
    """

    delivery: DeliveryId
    attempt: AttemptId
    """GitHub's last attempt to deliver the webhook, which was made at the time ``at``."""
    event: str
    action: str | None
    at: Instant


@kind("reconciled")
class WebhookDeliveriesReconciled(Record):
    """The log entry that says that every webhook that GitHub sent before ``upto`` was received, or is noted
    as missed.
    """

    upto: Instant
    lost: Instant | None = None
    """If set, webhooks since this time cannot be redelivered, so all changes since then are imported again."""
    ignored: bool = False
    """Whether the missed delivery in the entry's key is not needed, because ecos ignores it or has it already."""


class Read(Record, order=True):
    """A key of the state that a decision read, with the version that the key had at that time."""

    key: str
    version: Index
    """The index of the entry that last changed the key; 0 if none has."""


@kind("decided")
class Decided(Record):
    """The log entry that stores a decision on ``cause``, with its facts and actions.

    It takes effect only if every key in ``based_on`` still has the same version. Otherwise it changes
    nothing.
    """

    cause: str
    based_on: tuple[Read, ...]
    observed: DecisionObservations
    policy: str
    rules: int
    facts: tuple[Fact, ...]
    actions: tuple[Action, ...]


@kind("attempting")
class Attempting(Record):
    """The log entry that announces an attempt to perform an action.

    From here on the action may be on GitHub, whatever happens to the replica.
    """

    cause: str
    action: ActionId
    term: Term
    names: tuple[RepoId, ...] = ()
    """The other repositories that the action's text names, in case one of them is hidden later."""
    at: Instant | None = None
    """The time by the leader's clock, which may be set back, whereas ``recorded_at`` never decreases.

    It is ``None`` in entries that an earlier release of ecos wrote.
    """
    titles: tuple[IssueId, ...] = ()
    """The items whose titles a reply contains, in case one of them is transferred to where its readers cannot look."""
    content: bool = False
    """Whether the write counts against GitHub's limit on creating content."""


class PermanentWriteRefusal(Record):
    """The record that GitHub permanently refused a write. The write is retried only when ``grounds`` changes."""

    status: int
    grounds: str
    """A digest of everything that a refusal with this ``status`` may depend on."""


@kind("done")
class Done(Record):
    """The log entry that is the receipt of a completed action."""

    cause: str
    action: ActionId
    term: Term
    status: int
    comment: CommentId | None = None
    text: str | None = None
    """The hash of what was written or, for a label that ecos added, the label's name.

    It is ``None`` if the action left no such content, as when it removed a label.
    """
    as_of: Index | None = None
    """The log index of the state from which the text was rendered."""
    already: bool = False
    twins_removed: int = 0
    request_id: str | None = None
    settle_at: Instant | None = None
    """When to check again. It is set if the write was repeated after an uncertain one, so that a late
    duplicate may appear.
    """
    at: Instant | None = None
    """The time by the leader's clock, as in ``Attempting``."""
    refused: PermanentWriteRefusal | None = None
    """Set if GitHub refused the write, and nothing else is to be done about it."""
    details: Details = field(default_factory=Details)
    """What the feature that made the write adds."""


@kind("settled")
class RepeatedWriteChecked(Record):
    """The log entry that records the final check of a repeated write."""

    cause: str
    action: ActionId
    term: Term
    twins_removed: int
    """The number of late duplicates by ecos that were deleted."""
    rewritten: bool = False
    """Whether a late write had overwritten newer content, so that ``text``, rendered at ``as_of``, was
    written again.
    """
    text: str | None = None
    as_of: Index | None = None


@kind("failed")
class Failed(Record):
    """The log entry that says that an action failed, and whether it will be retried."""

    cause: str
    action: ActionId
    reason: str
    retry_at: Instant | None
    """When to try again; ``None`` if the action was given up."""
    uncertain: bool
    """Whether the write may be on GitHub anyway, so that ecos must look for it before repeating it."""
    at: Instant | None = None
    """The time by the leader's clock, as in ``Attempting``."""
    refused: PermanentWriteRefusal | None = None
    """GitHub's refusal, if that is why the action was given up."""


@kind("parked")
class Parked(Record):
    """The log entry that sets aside a cause which could not be decided.

    Later causes proceed, and a person retries or drops this one.
    """

    cause: str
    reason: str


class UnparkChoice(StrEnum):
    RETRY = "retry"
    DROP = "drop"


@kind("unparked")
class Unparked(Record):
    """The log entry that says that a person retried or dropped a parked cause."""

    cause: str
    choice: UnparkChoice = field(name="verdict")
    by: str


@kind("erased")
class TextsErased(Record):
    """The log entry that erases ``texts`` and their salts on every replica.

    The hash chain stays valid, since it never covered them.
    """

    texts: tuple[TextId, ...]
    why: str
    place: Place | None = None
    """The comment, item or repository where the texts were, if all of it is gone."""
    rest: bool = False
    """Whether more texts of ``place`` are still to be erased."""


Payload = (
    TermStarted
    | MembershipChanged
    | ReplicaGroupChanged
    | ApiTokenAddedOrRevoked
    | InboxMarkedRead
    | PolicyAdopted
    | ConfigFilesRead
    | Received
    | DeliveryMissed
    | WebhookDeliveriesReconciled
    | Decided
    | Attempting
    | Done
    | RepeatedWriteChecked
    | Failed
    | Parked
    | Unparked
    | TextsErased
)
