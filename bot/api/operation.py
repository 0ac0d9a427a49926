"""Defines an operation: one request that the running bot answers. ``/rpc``, MCP and the terminal are made from these.

``bot/app/operations.py`` has the table of all operations. Each command of the terminal imports a part of it, so
keep this module quick to import.
"""

from collections.abc import Awaitable, Callable, Iterable, Mapping
from enum import Enum, auto
from typing import Any, cast

from msgspec import Struct

from bot.api.caller import Caller

SLOW_OPERATION_TIMEOUT_SECONDS = 60

type Handler[Params, Result] = Callable[[Caller, Params], Awaitable[Result]]
"""The function that does the work of an operation. It may raise UserMistake or Outage."""


class CallerRight(Enum):
    """Who may call an operation. Each value says what a refused caller lacks. The terminal also has the right
    of agents.
    """

    TERMINAL = "the terminal on the machine of ecos"
    AGENT = "a token from `ecos agent add`"
    RUNNER = "a token from `ecos agent add`, or the terminal"
    """The same right as ``AGENT``, except that a call renews no claim."""
    WORKER = "a token from `ecos token add NAME --work crews`"


class OperationEffect(Enum):
    """What an operation changes, which decides whether it is safe to repeat."""

    READS = auto()
    IDEMPOTENT = auto()
    CHANGES = auto()
    IRREVERSIBLE = auto()


HandlerBinding = tuple["Operation[Any, Any]", Handler[Any, Any]]
"""An operation that is defined without a handler, and its handler."""


class HandlerParts:
    """The objects of the running bot that handlers use, looked up by their class."""

    def __init__(self, parts: Iterable[object], bindings: Iterable[HandlerBinding] = ()) -> None:
        self._parts = {type(part): part for part in parts}
        self._bound_handlers = dict(bindings)

    def __getitem__[Part](self, kind: type[Part]) -> Part:
        return cast("Part", self._parts[kind])

    def load_handler[Params, Result](self, operation: Operation[Params, Result]) -> Handler[Params, Result]:
        """Return the function that does the work of ``operation``."""
        return operation.handler(self) if operation.handler else self._bound_handlers[operation]


class Operation[Params, Result](Struct, frozen=True, eq=False):
    """The definition of one request that the running bot answers: its name, types, handler and required right."""

    name: str
    params: type[Params]
    result: type[Result]
    handler: Callable[[HandlerParts], Handler[Params, Result]] | None = None
    """Returns the function that does the work. Without it, the bot needs a ``HandlerBinding``."""
    effect: OperationEffect = OperationEffect.CHANGES
    right: CallerRight = CallerRight.TERMINAL
    local: bool = False
    """Whether the operation works without a majority of the group."""
    slow: bool = False
    """Whether the terminal and the runner wait a minute for the operation."""
    for_runs: bool = False
    """Whether a token for one issue may call the operation."""

    @property
    def is_repeatable(self) -> bool:
        return self.effect in (OperationEffect.READS, OperationEffect.IDEMPOTENT)


class Tool[Params, Result](Operation[Params, Result], frozen=True):
    """An operation for agents, which MCP lists too. The docstring of ``params`` is its description.

    A tool returns one JSON object. ``"ok": false`` in it is a refusal, which ``message`` explains.
    """

    right: CallerRight = CallerRight.AGENT
    title: str = ""
    """The name that a client shows to people."""
    open_world: bool = False
    """Whether the tool fetches texts that anybody may have written."""

    @property
    def tool_name(self) -> str:
        """The tool's name in MCP: ``claim`` for ``work.claim``, and ``session_join`` for ``session.join``."""
        return self.name.removeprefix("work.").replace(".", "_")


def bind_handler[Params, Result](
    operation: Operation[Params, Result], handler: Handler[Params, Result]
) -> HandlerBinding:
    """Pair ``operation`` with ``handler``, so that the type checker compares their arguments and results."""
    return operation, handler


def select_issue_token_tools(tools: Mapping[str, Tool[Any, Any]]) -> dict[str, Tool[Any, Any]]:
    """Select the tools that the token of one issue may call."""
    return {name: tool for name, tool in tools.items() if tool.for_runs}
