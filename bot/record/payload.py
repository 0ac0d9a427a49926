"""The kinds of entries in the log, in the order in which one delivery causes them.

``Received`` → ``Decided`` → (``Attempting`` → ``Done`` | ``Failed``)* → ``Settled``? ; or ``Parked``, undecided.
"""

from enum import StrEnum

from bot.frozen import dataclass, field
from bot.record.action import Action, ActionId
from bot.record.clients import InboxRead, TokenChanged
from bot.record.detail import Details
from bot.record.fact import Fact
from bot.record.group import GroupChanged
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.record.observed import Observed
from bot.record.policy import ConfigFile, FilePlace, Policy
from bot.record.text import Place
from bot.vocabulary import (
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


@kind("term-started")
class TermStarted:
    """A replica became leader; what it writes from here on has this term."""

    term: Term
    replica: ReplicaId


@kind("membership-changed")
class MembershipChanged:
    """The members of the group change here. ``change`` describes how, in the consensus engine's terms."""

    change: str


@kind("policy-adopted")
class PolicyAdopted:
    hash: str
    policy: Policy


@kind("files-read")
class FilesRead:
    """The configuration files of repositories that were new or changed; ``None``: the file is gone."""

    files: tuple[tuple[FilePlace, ConfigFile | None], ...]


@kind("received")
class Received:
    """The entry's key is the cause: app id and delivery GUID, or an id made by ecos if it is not a webhook."""

    inbound: Inbound


def cause_of(app: int, delivery: DeliveryId) -> str:
    """The key under which a webhook of the App is received."""
    return f"{app}:{delivery}"


@kind("delivery-missed")
class DeliveryMissed:
    """GitHub sent a webhook that is not in the log. The entry's key is its cause, so that what arrives later follows
    it.

    ``attempt``: GitHub's last attempt, ``at`` that time. From here on ecos tries to get the webhook.
    """

    delivery: DeliveryId
    attempt: AttemptId
    event: str
    action: str | None
    at: Instant


@kind("reconciled")
class Reconciled:
    """All that GitHub sent before ``upto`` was received, or is noted as missed.

    ``lost``: webhooks since this time cannot be redelivered, so all changes since then are imported again. ``ignored``:
    the missed delivery in the entry's key is not needed: ecos ignores it, or has it already.
    """

    upto: Instant
    lost: Instant | None = None
    ignored: bool = False


@dataclass(frozen=True, slots=True, order=True)
class Read:
    """``key`` had ``version`` (the index that last changed it, 0 for never) when the decision was made."""

    key: str
    version: Index


@kind("decided")
class Decided:
    """Takes effect only if every key of ``based_on`` still has its version; else it changes nothing."""

    cause: str
    based_on: tuple[Read, ...]
    observed: Observed
    policy: str
    rules: int
    facts: tuple[Fact, ...]
    actions: tuple[Action, ...]


@kind("attempting")
class Attempting:
    """From here on the action may be on GitHub, whatever happens to the replica.

    ``names``: the repositories that its text names besides its own, in case one of them is hidden later. ``at``: by the
    leader's clock, which may be set back, while ``recorded_at`` never falls; ``None`` in what an earlier ecos wrote.
    ``titles``: the items whose titles a reply contains, in case one of them is transferred to where its readers cannot
    look. ``content``: the write counts against GitHub's limit on content.
    """

    cause: str
    action: ActionId
    term: Term
    names: tuple[RepoId, ...] = ()
    at: Instant | None = None
    titles: tuple[IssueId, ...] = ()
    content: bool = False


@dataclass(frozen=True, slots=True)
class Refused:
    """GitHub permanently refused a write. It is retried only when ``grounds`` changes: a digest of everything that a
    refusal with this ``status`` may depend on.
    """

    status: int
    grounds: str


@kind("done")
class Done:
    """The receipt of an action. ``text`` is the hash of what was written, ``as_of`` the index it was made from.

    ``settle_at``: the write was repeated after an uncertain one, so a late duplicate may still appear; check again
    then. ``at`` as in ``Attempting``. ``refused``: GitHub refused it, and nothing else is to be done about it.
    ``details``: what the feature of this write adds.
    """

    cause: str
    action: ActionId
    term: Term
    status: int
    comment: CommentId | None = None
    text: str | None = None
    as_of: Index | None = None
    already: bool = False
    twins_removed: int = 0
    request_id: str | None = None
    settle_at: Instant | None = None
    at: Instant | None = None
    refused: Refused | None = None
    details: Details = field(default_factory=Details)


@kind("settled")
class Settled:
    """A repeated write was checked again: ``twins_removed`` late duplicates by ecos were deleted.

    ``rewritten``: a late write had overwritten newer content, so ``text``, made from ``as_of``, was written again.
    """

    cause: str
    action: ActionId
    term: Term
    twins_removed: int
    rewritten: bool = False
    text: str | None = None
    as_of: Index | None = None


@kind("failed")
class Failed:
    """``retry_at`` is ``None`` if it was given up. ``uncertain``: it may be on GitHub all the same, so look before
    repeating.

    ``at`` as in ``Attempting``. ``refused``: GitHub's refusal, if that is why it was given up.
    """

    cause: str
    action: ActionId
    reason: str
    retry_at: Instant | None
    uncertain: bool
    at: Instant | None = None
    refused: Refused | None = None


@kind("parked")
class Parked:
    """No decision was possible. Later causes proceed, and a person retries or drops this one."""

    cause: str
    reason: str


class ParkedChoice(StrEnum):
    RETRY = "retry"
    DROP = "drop"


@kind("unparked")
class Unparked:
    cause: str
    verdict: ParkedChoice
    by: str


@kind("erased")
class Erased:
    """The texts and their salts are erased on every replica. The hash chain stays valid, since it never covered them.

    ``place``: where they were, if all of it is gone; ``rest``: more of it is still to be erased.
    """

    texts: tuple[TextId, ...]
    why: str
    place: Place | None = None
    rest: bool = False


Payload = (
    TermStarted
    | MembershipChanged
    | GroupChanged
    | TokenChanged
    | InboxRead
    | PolicyAdopted
    | FilesRead
    | Received
    | DeliveryMissed
    | Reconciled
    | Decided
    | Attempting
    | Done
    | Settled
    | Failed
    | Parked
    | Unparked
    | Erased
)
