"""Defines a dashboard page, and the viewer, request and parts of the bot that its functions get."""

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, cast

from bot.api.calls import Calls
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import Instant, IssueId, Permission, RepoId
from bot.cluster.group.service import GroupService
from bot.cluster.untrusted.service import PbftService
from bot.features.agents.runs.service.reports import ReportStore
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.agents.sessions.yjs.service import SessionService
from bot.features.oversight.awareness.open_work import UsualClosingDays
from bot.features.oversight.preflight.tools.service import PreflightService
from bot.features.oversight.review.data import NamedItem
from bot.features.oversight.review.issue_review import name_item
from bot.log.history import HistoryReader
from bot.messaging.events.feed import EventFeed
from bot.messaging.service import MessagingService
from bot.orchestrator.jobs.board import JobBoard
from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.webhooks.endpoint import LaggingMember

PageData = dict[str, Any]
"""The data of any page in the types of JSON, as templates get it. Pages themselves build typed records."""


class NotFound(UserMistake):
    """Makes the dashboard answer 404, the same for what is hidden as for what does not exist.

    Another UserMistake gives 400, and an Outage gives 503.
    """


class Forbidden(UserMistake):
    """Makes the dashboard answer 403. The message says who is allowed."""


type _LazyGroupService = GroupService | PbftService
"""A dataclass evaluates the types of its fields, which would load Raft and PBFT. An alias is evaluated late."""


@dataclass(frozen=True, slots=True)
class BotParts:
    """The parts of the running bot that pages use. They are not filtered by what a viewer may see."""

    calls: Calls
    feed: EventFeed
    sessions: SessionService
    pages: str
    """The base URL of GitHub's web pages."""
    messaging: MessagingService | None = None
    group: _LazyGroupService | None = None
    reports: ReportStore = field(default_factory=ReportStore)
    policy_file: Path | None = None
    """The policy file whose changes the bot follows."""
    member: LaggingMember | None = None
    """The member of a Raft or etcd group, which answers on a shared socket only once it has copied the log."""
    preflight: PreflightService | None = None
    collect_live_facts: Callable[[], LiveFacts] = LiveFacts
    data_dir: Path | None = None
    """The data folder. Without one, what viewers note lasts only as long as the process."""
    job_board: JobBoard = field(default_factory=JobBoard)
    _shared_objects: dict[object, object] = field(default_factory=dict)

    @property
    def state(self) -> State:
        return self.calls.replica.state

    @property
    def ledger(self) -> HistoryReader:
        return self.calls.ports.history

    def now(self) -> Instant:
        return self.calls.ports.now()

    def is_stale(self, repos: frozenset[RepoId]) -> bool:
        """Whether the bot has yet to catch up with one of ``repos``."""
        return self.calls.replica.freshness.find_staleness(repos) is not None

    def get_shared[Kept](self, factory: Callable[[BotParts], Kept]) -> Kept:
        """Return the object that ``factory`` created at its first use, such as a cache or an index that
        requests share.
        """
        if factory not in self._shared_objects:
            self._shared_objects[factory] = factory(self)
        return cast("Kept", self._shared_objects[factory])


@dataclass(frozen=True, slots=True)
class Viewer:
    """Whoever looks at a page, with their rights and the part of the state that they may see."""

    user: Actor | None
    operator: bool
    """Whether the viewer may see figures of the whole installation. That shows no more repositories than others see.

    On a dashboard that shows everything, it is true for everybody.
    """
    sees: frozenset[RepoId]
    """The repositories that the viewer may see. Only these exist in the state of ``audience``."""
    audience: Audience
    role: Callable[[RepoId], Awaitable[Permission]]
    """Asks GitHub for the viewer's role in a repository."""
    operates: bool = False
    """Whether the viewer may also act as an operator."""
    habits: UsualClosingDays | None = None
    """The habits of all repositories, if the cache has them."""
    live: LiveFacts = field(default_factory=LiveFacts)
    """What the bot knows about runners beyond its log."""

    async def has_permission(self, needed: Permission, repo: RepoId) -> bool:
        """Tell whether the viewer has at least the role ``needed`` in ``repo``, to decide what a page shows.

        The answer is False if GitHub cannot say.
        """
        try:
            return (await self.role(repo)).is_at_least(needed)
        except Outage:
            return False

    def find_item(self, owner: str, repo: str, number: int | str) -> IssueId:
        """Return the item with this owner, repository and number. Raises NotFound if it is hidden or does not exist."""
        state = self.audience.state
        full_name = f"{owner}/{repo}".casefold()
        if str(number).isdecimal() and len(str(number)) < 12:
            for repo_id, repository in state.repositories.items():
                item = IssueId(repo_id, int(number))
                if str(repository.snapshot.name).casefold() == full_name and item in state.items:
                    return item
        raise NotFound

    def describe_item(self, item: IssueId) -> NamedItem:
        """Return the data for the template macro ``item``. The viewer must be allowed to read ``item``."""
        return name_item(item, self.audience)


@dataclass(frozen=True, slots=True)
class Request:
    """The request that a page's functions get: its parsed path, query and form, and the parts of the bot."""

    parts: BotParts
    path: Mapping[str, Any]
    """The parameters in the page's path."""
    query: Mapping[str, str]
    form: Mapping[str, str] = field(default_factory=dict)
    twin: bool = False
    """Whether the request asks for the JSON version of the page."""


@dataclass(frozen=True, slots=True)
class FormPage:
    """A page with which a form's handler answers in place of a redirect, so that what was typed is shown again."""

    template: str
    title: str
    data: object
    """The record whose fields the template gets."""
    status: int = 200
    confirmation: str = ""


@dataclass(frozen=True, slots=True)
class FormNotice:
    """A message that a form's handler wants shown on the next page."""

    text: str
    path: str = ""
    """The next page, if that is not the one that had the form."""


class NotFoundWithPage(NotFound):
    """Makes the dashboard answer with ``page``, which says where to go instead. The JSON version is a 404."""

    def __init__(self, advice: str, page: FormPage) -> None:
        super().__init__(advice)
        self.page = page


@dataclass(frozen=True, slots=True)
class Page[Record]:
    """The definition of one dashboard page: its route, its template, and the functions that serve it."""

    path: str
    """The route, written as in Starlette."""
    title: str
    template: str
    """The name of the template, which gets the fields of the record that ``data`` returns."""
    data: Callable[[Viewer, Request], Awaitable[Record]]
    """Computes the page's data, which is also its JSON version.

    Open pages are refreshed when their data changes, so the data should not contain the current time.
    """
    menu: int | None = None
    """The page's position in the navigation, if it is listed there."""
    on_laptop: bool = True
    """Whether the navigation lists the page on a laptop too. If not, the footer leads there."""
    operators: bool = False
    """Whether the page is only for operators. Others get 403."""
    action: Callable[[Viewer, Request], Awaitable[None]] | None = None
    """Handles a POST of the macro ``form`` by a user who is signed in. Then the page is shown again."""
    live: bool = True
    """Whether an open page is refreshed. If not, it does not change while somebody reads it."""
    live_while: Callable[[Record], bool] = lambda _: True
    """Tells from its data whether a live page is still refreshed. Once it is not, the browser loads it a last time."""
    news: Callable[[Viewer, Request], Awaitable[str]] | None = None
    """Computes the events for a page that is not live, whose own script says that there is something new."""


def format_iso_time(instant: int | None) -> str | None:
    """Format an Instant as an ISO 8601 time in UTC, for the template macros ``time`` and ``day``. None and 0
    give None.
    """
    return f"{datetime.fromtimestamp(instant // 1000, UTC):%Y-%m-%dT%H:%M:%SZ}" if instant else None


def can_read_all_repositories(viewer: Viewer, parts: BotParts) -> bool:
    """Tell whether the viewer sees every repository, or would if none were out of reach."""
    would_see = viewer.audience.state.include_unreachable_repos().repositories
    return all(repo in would_see for repo in parts.state.repositories)
