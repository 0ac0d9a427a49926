"""What the decisions of a feature need besides what is gathered for every inbound."""

from collections.abc import Awaitable, Callable, Iterable
from typing import Protocol

from bot.commands.command import Command
from bot.errors import Outage
from bot.frozen import dataclass
from bot.github.port import Call, NoToken, Outcome
from bot.orchestrator.inputs.situation import ParsedTexts, TextRequest
from bot.record.detail import Detail
from bot.record.inbound import Actor, Inbound, ItemSnapshot
from bot.record.observed import AppSeen
from bot.record.text import Text
from bot.registry import Registry
from bot.state.model import State
from bot.vocabulary import InstallationId, Instant, IssueId, RepoName


class Asking(Protocol):
    """The two sources: GitHub, and the side table of the log."""

    async def ask(self, calls: tuple[Call, ...]) -> tuple[Outcome, ...]: ...

    async def look(self, look: TextRequest) -> ParsedTexts: ...


@dataclass(frozen=True, slots=True)
class Awaited:
    """A dependency of an open item, or the item of a ``LookDue``, with the data to fetch it."""

    item: ItemSnapshot
    repository: RepoName
    installation: InstallationId


@dataclass(frozen=True, slots=True)
class Asked:
    """What a decision is gathered for. ``commands``: its commands, each with the item in whose thread it is, if any.

    ``own``: the installation of the repository where it happened. ``wanted``: the keys that the decision reads; add
    those that an answer makes necessary. ``began``: when this leader started; a restored log may lack what came before.
    ``now``: the time of gathering. After a sleep it is far later than the last entry of the log.
    """

    cause: str
    inbound: Inbound
    commands: tuple[tuple[Command, IssueId | None], ...]
    state: State
    own: InstallationId | None
    salt: Callable[[], bytes]
    app: AppSeen
    awaited: tuple[Awaited, ...]
    wanted: set[str]
    began: Instant
    now: Instant


Answers = tuple[tuple[Detail, ...], tuple[Text, ...]]


@dataclass(frozen=True, slots=True)
class Needs:
    """What the decisions of a feature need. Each field may return nothing.

    ``keys``: keys of the state. ``people``: those whose rights matter in the repository of the event, besides the
    person who gives a command. ``ask``: details, and the new texts that they name.
    """

    keys: Callable[[Inbound, State], Iterable[str]]
    people: Callable[[Inbound, State], Iterable[Actor]] | None = None
    ask: Callable[[Asked, Asking], Awaitable[Answers]] | None = None


NEEDS = Registry[Needs]()


async def ask(
    asking: Asking, calls: tuple[Call, ...], own: InstallationId | None = None
) -> tuple[Outcome, ...]:
    """Send ``calls``. Raises Outage if GitHub gives no token for ``own``.

    Without a token for another installation, its items count as missing.
    """
    if not calls:
        return ()
    outcomes = await asking.ask(calls)
    for outcome in outcomes:
        if isinstance(outcome, NoToken) and outcome.installation == own:
            raise Outage(outcome.reason)
    return outcomes
