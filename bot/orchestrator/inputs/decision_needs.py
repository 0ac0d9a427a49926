"""Lets a feature declare the data that its decisions need, besides what is gathered for every inbound."""

from collections.abc import Awaitable, Callable, Iterable
from typing import Protocol

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.registry import Registry
from bot.basics.vocabulary import InstallationId, Instant, IssueId, RepoName, UserId
from bot.commands.command import Command
from bot.github.port import Call, NoToken, Outcome
from bot.github.writes.marker import build_reply_marker, find_marker
from bot.orchestrator.inputs.situation import ParsedTexts, TextRequest
from bot.record.action import ActionId
from bot.record.detail import FeatureDetail
from bot.record.inbound import Actor, Inbound, ItemSnapshot
from bot.record.observed import AppIdentitySeen
from bot.record.text import Text
from bot.state.model import State


class GatherSources(Protocol):
    """Gives access to the two sources of data for a decision: GitHub, and the log's side table of texts."""

    async def send_calls(self, calls: tuple[Call, ...]) -> tuple[Outcome, ...]:
        """Send ``calls`` to GitHub, and return their outcomes."""

    async def read_texts(self, text_request: TextRequest) -> ParsedTexts:
        """Fetch the requested texts from the side table, and parse them."""


class AwaitedItem(Record):
    """An item whose state a decision checks on GitHub, with the data that is needed to fetch it.

    It is a dependency of an open item, or the item of a ``ItemPollDue``.
    """

    item: ItemSnapshot
    repository: RepoName
    installation: InstallationId


class GatherRequest(Record):
    """Describes the decision for which data is being gathered."""

    cause: str
    inbound: Inbound
    commands: tuple[tuple[Command, IssueId | None], ...]
    """The commands to decide, each with the item in whose thread it was given, if any."""
    state: State
    own: InstallationId | None
    """The installation of the repository where the event happened."""
    salt: Callable[[], bytes]
    app: AppIdentitySeen
    awaited: tuple[AwaitedItem, ...]
    wanted: set[str]
    """The state keys that the decision reads. A feature adds those that an answer from GitHub makes necessary."""
    began: Instant
    """When this leader started. A restored log may lack what came before."""
    now: Instant
    """The time of gathering. After a sleep it is far later than the last entry of the log."""
    pages: str
    """The base URL of GitHub's web pages."""

    def is_reply_of_action(self, action_id: ActionId, author: UserId, body: str) -> bool:
        """Return whether a comment with this author and body is the reply that ecos posted for the action.

        The marker alone proves nothing, since anybody can copy it.
        """
        return author == self.app.user and find_marker(body) == build_reply_marker(action_id)


GatheredDetails = tuple[tuple[FeatureDetail, ...], tuple[Text, ...]]
"""The details that a feature gathered, and the new texts that they name."""


class DecisionNeeds(Record):
    """The functions by which a feature says what its decisions need. Each of them may return nothing."""

    keys: Callable[[Inbound, State], Iterable[str]]
    """Returns the state keys that the decision reads."""
    people: Callable[[Inbound, State], Iterable[Actor]] | None = None
    """Returns the people whose rights matter in the repository of the event, besides whoever gives a command."""
    ask: Callable[[GatherRequest, GatherSources], Awaitable[GatheredDetails]] | None = None
    """Gathers further details, and returns them with the new texts that they name."""


DECISION_NEEDS = Registry[DecisionNeeds]()


async def ask_github(
    sources: GatherSources, calls: tuple[Call, ...], own_installation: InstallationId | None = None
) -> tuple[Outcome, ...]:
    """Send ``calls`` to GitHub, and return their outcomes. Raise Outage if there is no token for ``own_installation``.

    If GitHub gives no token for another installation, the items of that installation count as missing.
    """
    if not calls:
        return ()
    outcomes = await sources.send_calls(calls)
    for outcome in outcomes:
        if isinstance(outcome, NoToken) and outcome.installation == own_installation:
            raise Outage(outcome.reason)
    return outcomes
