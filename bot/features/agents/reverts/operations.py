"""Defines the operations of `ecos revert`. Only the operator can call them; no agent can."""

from functools import partial

from bot.api.calls import Calls
from bot.api.operation import Handler, HandlerParts, Operation, OperationEffect
from bot.features.agents.reverts.tools.arguments import (
    FollowRevert,
    ListRevert,
    RequestRevert,
    RevertPreview,
    RevertProgress,
)
from bot.features.agents.reverts.tools.service import follow_revert, list_revert, request_revert


def _build_list_handler(parts: HandlerParts) -> Handler[ListRevert, RevertPreview]:
    return list_revert


def _build_request_handler(parts: HandlerParts) -> Handler[RequestRevert, RevertProgress]:
    return partial(request_revert, parts[Calls])


def _build_follow_handler(parts: HandlerParts) -> Handler[FollowRevert, RevertProgress]:
    return follow_revert


LIST_REVERT = Operation(
    "reverts.list", ListRevert, RevertPreview, _build_list_handler, OperationEffect.READS, slow=True
)
REQUEST_REVERT = Operation("reverts.request", RequestRevert, RevertProgress, _build_request_handler, slow=True)
FOLLOW_REVERT = Operation("reverts.follow", FollowRevert, RevertProgress, _build_follow_handler, OperationEffect.READS)
