"""The routes for other programs."""

from collections.abc import Callable, Iterable
from functools import partial
from typing import Any

from starlette.routing import BaseRoute, Route

from bot.api import jobs
from bot.api.admin import TerminalRequests
from bot.api.event_stream import Stream
from bot.api.operator import Operator
from bot.api.rpc.server import Endpoint, Handler
from bot.messaging.service import Messaging


def messaging_routes(
    messaging: Messaging, operator: Operator, further: Iterable[Handler[Any, Any]] = ()
) -> tuple[list[BaseRoute], Callable[[], None]]:
    """The routes, and a function that ends their waiting requests, so that the server can stop."""
    caller = partial(messaging.tokens.caller, from_terminal=operator.sent)
    stream = Stream(messaging.feed, messaging.access, caller, messaging.group)
    handlers = (*TerminalRequests(messaging).handlers(), *jobs.handlers(messaging.board))
    endpoint = Endpoint((*handlers, *further), caller, messaging.group)

    def close() -> None:
        stream.close()
        for dispatcher in messaging.dispatchers.values():
            dispatcher.close()

    return [
        Route("/events", stream, methods=["GET"]),
        Route("/rpc", endpoint.answer, methods=["POST"]),
    ], close
