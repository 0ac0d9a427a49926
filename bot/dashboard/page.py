"""What a page is, and what it gets."""

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING, Any, TypeVar, cast

from bot.api.calls import Calls
from bot.errors import Outage, UserMistake
from bot.features.awareness.open_work import UsualClosingDays
from bot.features.claims.runs.service.reports import ReportStore
from bot.features.sessions.yjs.service import SessionService
from bot.log.history import Reading
from bot.messaging.events.feed import Feed
from bot.messaging.service import Messaging
from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.vocabulary import Instant, IssueId, Permission, RepoId
from bot.webhooks.endpoint import LaggingMember

if TYPE_CHECKING:
    from bot.cluster.group.service import GroupService
    from bot.cluster.untrusted.service import PbftService

Data = dict[str, Any]
"""Only what JSON can hold."""
Kept = TypeVar("Kept")


class NotFound(UserMistake):
    """404, the same for what is hidden and what does not exist. Another UserMistake is 400, an Outage 503."""


class Forbidden(UserMistake):
    """403. The message says who may."""


@dataclass(frozen=True, slots=True)
class Parts:
    """The parts of the bot, which hide nothing. ``pages``: GitHub's address."""

    calls: Calls
    feed: Feed
    sessions: SessionService
    pages: str
    messaging: Messaging | None = None
    group: "GroupService | PbftService | None" = None
    reports: ReportStore = field(default_factory=ReportStore)
    policy_file: Path | None = None
    """The file whose changes the bot follows."""
    member: LaggingMember | None = None
    """The member of a Raft or etcd group, which answers on a shared socket only once it has copied the log."""
    _kept: dict[object, object] = field(default_factory=dict)

    @property
    def state(self) -> State:
        return self.calls.replica.state

    @property
    def ledger(self) -> Reading:
        return self.calls.ports.history

    def now(self) -> Instant:
        return self.calls.ports.now()

    def is_stale(self, repos: frozenset[RepoId]) -> bool:
        """Whether the bot has yet to catch up with one of ``repos``."""
        return self.calls.replica.freshness.find_staleness(repos) is not None

    def kept(self, make: "Callable[[Parts], Kept]") -> Kept:
        """What ``make`` returned at its first use: a cache or an index that requests share."""
        if make not in self._kept:
            self._kept[make] = make(self)
        return cast("Kept", self._kept[make])


@dataclass(frozen=True, slots=True)
class Viewer:
    """In the state of ``audience`` only the repositories of ``sees`` exist. ``role`` asks GitHub.

    An ``operator`` may see figures of the whole installation, but no more repositories than others. On a
    dashboard that shows everything, everybody may. Only a viewer who ``operates`` may also act as an operator.
    ``habits``: those of all repositories, if the cache has them.
    """

    user: Actor | None
    operator: bool
    sees: frozenset[RepoId]
    audience: Audience
    role: Callable[[RepoId], Awaitable[Permission]]
    operates: bool = False
    habits: UsualClosingDays | None = None

    async def may(self, needed: Permission, repo: RepoId) -> bool:
        """Whether to show what needs this role. Not if GitHub cannot say."""
        try:
            return (await self.role(repo)).is_at_least(needed)
        except Outage:
            return False

    def find(self, owner: str, repo: str, number: int | str) -> IssueId:
        """Raises NotFound."""
        state = self.audience.state
        wanted = f"{owner}/{repo}".casefold()
        if str(number).isdecimal() and len(str(number)) < 12:
            for home, known in state.repositories.items():
                item = IssueId(home, int(number))
                if str(known.snapshot.name).casefold() == wanted and item in state.items:
                    return item
        raise NotFound

    def item(self, item: IssueId) -> Data:
        """A readable item, for the macro ``item``."""
        return self.audience.describe_as_json(item)


@dataclass(frozen=True, slots=True)
class Request:
    """``path``: the parameters in the page's path. ``twin``: it asks for JSON."""

    parts: Parts
    path: Mapping[str, Any]
    query: Mapping[str, str]
    form: Mapping[str, str] = field(default_factory=dict)
    twin: bool = False


@dataclass(frozen=True, slots=True)
class Page:
    """``path`` is written as in Starlette. ``template`` gets the keys of ``data``, which is also the JSON twin.

    Open pages are refreshed when their data changes, so it should not contain the current time.
    ``menu``: its position in the navigation. ``operators``: others get 403.
    ``action`` answers a POST of the macro ``form`` by a user who is signed in; then the page is shown again.
    Unless it is ``live``, it does not change while somebody reads it.
    """

    path: str
    title: str
    template: str
    data: Callable[[Viewer, Request], Awaitable[Data]]
    menu: int | None = None
    operators: bool = False
    action: Callable[[Viewer, Request], Awaitable[None]] | None = None
    live: bool = True


def iso(at: int | None) -> str | None:
    """An Instant as data, for the macros ``time`` and ``day``."""
    return f"{datetime.fromtimestamp(at // 1000, UTC):%Y-%m-%dT%H:%M:%SZ}" if at else None
