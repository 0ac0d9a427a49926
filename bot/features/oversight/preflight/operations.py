"""Defines the operations of the preflight. All but one are only for the operator's terminal."""

from bot.api.operation import CallerRight, HandlerParts, Operation, OperationEffect
from bot.features.oversight.preflight.server_report import ServerReport
from bot.features.oversight.preflight.tools.server_checks import ServerChecks
from bot.features.oversight.preflight.tools.service import PreflightService
from bot.messaging.jsonrpc import Nothing
from bot.runner_api.preflight.report import BaseTest, CommandSearch, Preflight, PreflightRequest, SearchRequest


def _get_service(parts: HandlerParts) -> PreflightService:
    return parts[PreflightService]


def _get_server_checks(parts: HandlerParts) -> ServerChecks:
    return parts[ServerChecks]


CHECK = Operation(
    name="preflight.check",
    params=PreflightRequest,
    result=Preflight,
    handler=lambda bot: _get_service(bot).check_work,
    effect=OperationEffect.READS,
    slow=True,
)
BASE_TESTS = Operation(
    name="preflight.base_tests",
    params=Nothing,
    result=tuple[BaseTest, ...],
    handler=lambda bot: _get_service(bot).list_base_tests,
    effect=OperationEffect.READS,
)
SEARCH = Operation(
    name="preflight.search",
    params=SearchRequest,
    result=tuple[CommandSearch, ...],
    handler=lambda bot: _get_service(bot).handle_search,
)
CHECK_SERVER = Operation(
    name="preflight.server",
    params=Nothing,
    result=ServerReport,
    handler=lambda bot: _get_server_checks(bot).check_server,
    effect=OperationEffect.READS,
    right=CallerRight.RUNNER,
    slow=True,
)
