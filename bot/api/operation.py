"""An operation: one request that the running bot answers. ``/rpc``, MCP and the terminal are made from these.

``bot/operations.py`` has the table. Each command of the terminal imports a part of it, so keep it quick to import.
"""

from collections.abc import Awaitable, Callable, Mapping
from enum import Enum, auto
from typing import TYPE_CHECKING, Any, Generic, TypeVar, cast

from msgspec import Struct

if TYPE_CHECKING:
    from bot.api.caller import Caller

SLOW_SECONDS = 60
Params = TypeVar("Params")
Result = TypeVar("Result")
Part = TypeVar("Part")

Handler = Callable[["Caller", Params], Awaitable[Result]]
"""May raise UserMistake or Outage."""


class Right(Enum):
    """Who may call an operation. The value says what the others lack. The terminal also has the right of agents."""

    TERMINAL = "the terminal on the machine of ecos"
    AGENT = "a token from `ecos agent add`"
    RUNNER = "a token from `ecos agent add`, or the terminal"
    """As ``AGENT``, but a call renews no claim."""
    WORKER = "a token from `ecos token add NAME --work crews`"


class Effect(Enum):
    READS = auto()
    IDEMPOTENT = auto()
    CHANGES = auto()
    IRREVERSIBLE = auto()


class Parts:
    """The objects of the running bot that handlers use, by their class."""

    def __init__(self, *parts: object) -> None:
        self._parts = {type(part): part for part in parts}

    def __getitem__(self, kind: type[Part]) -> Part:
        return cast("Part", self._parts[kind])


class Operation(Struct, Generic[Params, Result], frozen=True, eq=False):
    """``handler`` imports and returns the function that does the work.

    ``local``: it needs no majority of a group. ``slow``: terminal and runner wait a minute for it.
    ``for_runs``: the token of one issue may call it.
    """

    name: str
    params: type[Params]
    result: type[Result]
    handler: Callable[[Parts], Handler[Params, Result]]
    effect: Effect = Effect.CHANGES
    right: Right = Right.TERMINAL
    local: bool = False
    slow: bool = False
    for_runs: bool = False

    @property
    def repeatable(self) -> bool:
        return self.effect in (Effect.READS, Effect.IDEMPOTENT)


class Tool(Operation[Params, Result], frozen=True):
    """An operation for agents, which MCP lists too. The docstring of ``params`` is its description.

    It returns one JSON object. ``"ok": false`` in it is a refusal, which ``message`` explains.
    ``title``: what a client shows to people. ``open_world``: it fetches what anybody may have written.
    """

    right: Right = Right.AGENT
    title: str = ""
    open_world: bool = False

    @property
    def tool_name(self) -> str:
        """``claim`` for ``work.claim``, ``session_join`` for ``session.join``."""
        return self.name.removeprefix("work.").replace(".", "_")


def select_for_runs(tools: Mapping[str, Tool[Any, Any]]) -> dict[str, Tool[Any, Any]]:
    """Select the tools that the token of one issue may call."""
    return {name: tool for name, tool in tools.items() if tool.for_runs}
