"""The operation behind ``ecos takeover``."""

from functools import partial

from bot.api.calls import Calls
from bot.api.operation import Handler, HandlerParts, Operation, OperationEffect
from bot.features.upkeep.standing_back.tools.service import ask_to_take_over
from bot.messaging.jsonrpc import Nothing


def _make_take_over_handler(parts: HandlerParts) -> Handler[Nothing, bool]:
    return partial(ask_to_take_over, parts[Calls])


TAKE_OVER = Operation("operator.takeover", Nothing, bool, _make_take_over_handler, OperationEffect.IDEMPOTENT)
