"""The inbounds besides webhooks: calls of agents, their registration, and timers of claims."""

from enum import StrEnum

from bot.frozen import dataclass
from bot.record.inbound import FeatureInbound
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.policy import Agent
from bot.state.feature_tables.claims import Holder
from bot.vocabulary import Duration, Index, Instant, IssueId, RepoId, TextId


class Verb(StrEnum):
    CLAIM = "claim"
    RENEW = "renew"
    RELEASE = "release"
    DONE = "done"
    NOTE = "note"
    FILE = "file"


class Kinship(StrEnum):
    """What a new issue is to the one at which it was discovered."""

    PART = "part"
    BLOCKER = "blocker"
    RELATED = "related"


@dataclass(frozen=True, slots=True)
class Placement:
    """A new issue goes into ``repo``, and becomes a part of ``plan``. ``provenance``: of its links."""

    repo: RepoId
    kinship: Kinship
    plan: IssueId | None
    provenance: Provenance


@kind("work-called")
class WorkCalled(FeatureInbound):
    """A call by somebody who may work on ``item``. ``text``: a note, or the body of the new issue with ``title``.

    ``pull``: the pull request with which it is done, or that a claim is to repair. ``own_pull``: the caller may have
    opened it.
    ``waits``: it is released because it cannot go on yet. ``posted``: its note may be shown on GitHub.
    """

    item: IssueId
    verb: Verb
    by: Holder
    token: Index | None = None
    lasting: Duration | None = None
    text: TextId | None = None
    title: TextId | None = None
    pull: IssueId | None = None
    own_pull: bool = False
    placement: Placement | None = None
    waits: bool = False
    posted: bool = False


@kind("claim-refused")
class ClaimRefused(FeatureInbound):
    """``by`` asked for ``item`` while somebody else had it. It is logged only for statistics."""

    item: IssueId
    by: Holder


@kind("agent-changed")
class AgentChanged(FeatureInbound):
    """The operator added an agent, or removed it (``None``). All have the same ``item``, which keeps them in order."""

    name: str
    agent: Agent | None
    item: IssueId = IssueId(RepoId(0), 0)


@kind("claim-due")
class ClaimDue(FeatureInbound):
    """``may_expire``: ecos has run for long enough to have heard from the holder."""

    item: IssueId
    may_expire: bool


@kind("claim-interrupted")
class ClaimInterrupted(FeatureInbound):
    """``periods``: from when to when ecos could not hear or warn the holder."""

    item: IssueId
    periods: tuple[tuple[Instant, Instant], ...]
