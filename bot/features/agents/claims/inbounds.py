"""Defines the inbounds about claims that are not webhooks: calls of agents, their registration, and timers."""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Index, Instant, IssueId, RepoId, TextId
from bot.record.inbound import FeatureInbound
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.log_text import LogFormatter
from bot.record.policy import Agent
from bot.state.feature_tables.claims import ClaimHolder


class WorkCallVerb(StrEnum):
    """What a ``WorkCalled`` asks to do with an issue."""

    CLAIM = "claim"
    RENEW = "renew"
    RELEASE = "release"
    DONE = "done"
    NOTE = "note"
    FILE = "file"


class DiscoveryRelation(StrEnum):
    """How a newly discovered issue relates to the issue at which it was discovered."""

    PART = "part"
    BLOCKER = "blocker"
    RELATED = "related"


class DiscoveryPlacement(Record):
    """Says where a newly discovered issue goes, and how it is linked."""

    repo: RepoId
    """The repository in which the issue is opened."""
    kinship: DiscoveryRelation
    plan: IssueId | None
    """The plan of which the issue becomes a part, if any."""
    provenance: Provenance
    """Who states the issue's links, and with what right."""


@kind("work-called")
class WorkCalled(FeatureInbound):
    """A request to claim, renew, release or finish ``item``, to leave a note, or to file a new issue.

    The caller is somebody who may work on ``item``.
    """

    item: IssueId
    verb: WorkCallVerb
    by: ClaimHolder
    token: Index | None = None
    lasting: Duration | None = None
    text: TextId | None = None
    """A note, or the body of the new issue."""
    title: TextId | None = None
    """The title of the new issue."""
    pull: IssueId | None = None
    """The pull request with which the issue is done, or that a claim is to repair."""
    own_pull: bool = False
    """Whether the caller may be the one who opened ``pull``."""
    placement: DiscoveryPlacement | None = None
    waits: bool = False
    """Whether the issue is released because the work cannot go on yet."""
    posted: bool = False
    """Whether the note may be shown on GitHub."""
    out_of_reach: tuple[IssueId, ...] = ()
    """For a claim, the issues that the caller holds but may no longer work on. They use no capacity."""

    def describe(self, log: LogFormatter) -> str:
        return f"{self.by} called {self.verb} for {log.format_item(self.item)}"


@kind("claim-refused")
class ClaimRefused(FeatureInbound):
    """Records that ``by`` asked for ``item`` while somebody else held it. It is logged only for statistics."""

    item: IssueId
    by: ClaimHolder

    def describe(self, log: LogFormatter) -> str:
        return f"{self.by} was refused {log.format_item(self.item)}: it was taken"


@kind("agent-changed")
class AgentChanged(FeatureInbound):
    """The inbound that says that the operator added or removed an agent."""

    name: str
    agent: Agent | None
    """The agent, or ``None`` if it was removed."""
    item: IssueId = IssueId(RepoId(0), 0)
    """A placeholder that is the same for all of these inbounds, which keeps them in order."""

    def describe(self, log: LogFormatter) -> str:
        return f"the terminal changed the agent {self.name}"


@kind("claim-due")
class ClaimDue(FeatureInbound):
    """The inbound that asks to check whether the claim on ``item`` must change its stage or end."""

    item: IssueId
    may_expire: bool
    """Whether ecos has run for long enough to have heard from the holder."""

    def describe(self, log: LogFormatter) -> str:
        return f"the claim of {log.format_item(self.item)} is due for a check"


@kind("claim-interrupted")
class ClaimInterrupted(FeatureInbound):
    """The inbound that asks to extend the claim on ``item``, because ecos was away."""

    item: IssueId
    periods: tuple[tuple[Instant, Instant], ...]
    """The start and end of each period in which ecos could not hear or warn the holder."""

    def describe(self, log: LogFormatter) -> str:
        return f"ecos was away while {log.format_item(self.item)} was claimed"
