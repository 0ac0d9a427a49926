"""The table of all operations: those of the core, of runners, and of each ``operations.py`` below ``bot/features``."""

from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from types import ModuleType
from typing import Any

from bot.api import arguments as types
from bot.api.arguments import ActResult, JobId, JsonObject, NameArguments, TokenRow
from bot.api.handlers import MessagingHandlers, OperatorHandlers, report_item_status
from bot.api.operation import CallerRight, Handler, HandlerParts, Operation, OperationEffect, Tool
from bot.messaging.bus.queue import JobRow
from bot.messaging.jobs.worker import REPORT_REPLY_TYPE, JobClaimResponse, ReportWithQueue
from bot.messaging.jsonrpc import Nothing
from bot.runner_api import operations as runner_operations


def _get_messaging_handlers(parts: HandlerParts) -> MessagingHandlers:
    return parts[MessagingHandlers]


def _get_operator_acts(parts: HandlerParts) -> OperatorHandlers:
    return parts[OperatorHandlers]


def _get_status_handler(_: HandlerParts) -> Handler[types.StatusArguments, types.StatusReport]:
    return report_item_status


READS = OperationEffect.READS
IDEMPOTENT = OperationEffect.IDEMPOTENT
CHANGES = OperationEffect.CHANGES

STATUS = Tool("work.status", types.StatusArguments, types.StatusReport, _get_status_handler, READS, title="Show status")

ADD_TOKEN = Operation("tokens.add", TokenRow, str, lambda bot: _get_messaging_handlers(bot).add_token)
LIST_TOKENS = Operation(
    "tokens.list", Nothing, list[TokenRow], lambda bot: _get_messaging_handlers(bot).list_tokens, READS
)
REVOKE_TOKEN = Operation("tokens.revoke", NameArguments, Nothing, lambda bot: _get_messaging_handlers(bot).revoke_token)
LIST_JOBS = Operation("jobs.list", Nothing, list[JobRow], lambda bot: _get_messaging_handlers(bot).list_jobs, READS)
RETRY_JOB = Operation("jobs.retry", JobId, Nothing, lambda bot: _get_messaging_handlers(bot).retry_job)
DROP_JOB = Operation("jobs.drop", JobId, Nothing, lambda bot: _get_messaging_handlers(bot).drop_job)

LIST_QUEUES = Operation(
    name="worker.queues",
    params=Nothing,
    result=list[str],
    handler=lambda bot: _get_messaging_handlers(bot).list_worker_queues,
    effect=READS,
    right=CallerRight.WORKER,
)
TAKE_JOB = Operation(
    name="worker.claim",
    params=types.TakeJob,
    result=JobClaimResponse,
    handler=lambda bot: _get_messaging_handlers(bot).take_job,
    effect=CHANGES,
    right=CallerRight.WORKER,
)
REPORT_JOB = Operation(
    name="worker.report",
    params=ReportWithQueue,
    result=REPORT_REPLY_TYPE,
    handler=lambda bot: _get_messaging_handlers(bot).report_on_job,
    effect=IDEMPOTENT,
    right=CallerRight.WORKER,
)

OPERATOR_OPERATIONS: dict[str, Operation[Any, Any]] = {
    "words": Operation(
        "operator.command", types.CommandLine, ActResult, lambda bot: _get_operator_acts(bot).run_command
    ),
    "ask": Operation("operator.ask", types.AskGitHub, JsonObject, lambda bot: _get_operator_acts(bot).ask_github),
    "await_item": Operation(
        "operator.await_item", types.AwaitItem, ActResult, lambda bot: _get_operator_acts(bot).await_item
    ),
    "report": Operation("operator.report", Nothing, JsonObject, lambda bot: _get_operator_acts(bot).report_figures),
    "dashboard": Operation(
        "operator.dashboard", Nothing, JsonObject, lambda bot: _get_operator_acts(bot).report_dashboard_address
    ),
    "unpark": Operation(
        "operator.unpark", types.UnparkArguments, ActResult, lambda bot: _get_operator_acts(bot).unpark
    ),
    "erase": Operation("operator.erase", types.EraseTexts, ActResult, lambda bot: _get_operator_acts(bot).erase_texts),
    "leave": Operation(
        "operator.leave", types.LeaveThread, ActResult, lambda bot: _get_operator_acts(bot).record_thread_left
    ),
}
"""The operations of the ``/operator`` endpoint, by the key that selects them in a request."""

MESSAGING_OPERATIONS: tuple[Operation[Any, Any], ...] = (
    *(ADD_TOKEN, LIST_TOKENS, REVOKE_TOKEN, LIST_JOBS, RETRY_JOB, DROP_JOB),
    *(LIST_QUEUES, TAKE_JOB, REPORT_JOB),
)
"""The operations on tokens, jobs and queues. Even a replica of a PBFT group answers these."""


def _list_operations(module: ModuleType) -> list[Operation[Any, Any]]:
    return [value for value in vars(module).values() if isinstance(value, Operation)]


def _discover_feature_operations() -> Iterator[Operation[Any, Any]]:
    """Yield the operations that are defined in each ``operations.py`` below ``bot/features``.

    They are found by the name of their file, since importing the list of features takes longer than most
    commands.
    """
    root = Path(__file__).parents[1]
    for file in sorted((root / "features").rglob("operations.py")):
        module = import_module(".".join(("bot", *file.relative_to(root).with_suffix("").parts)))
        yield from _list_operations(module)


OPERATIONS = {
    operation.name: operation
    for operation in (
        *_list_operations(runner_operations),
        *_discover_feature_operations(),
        STATUS,
        *MESSAGING_OPERATIONS,
        *OPERATOR_OPERATIONS.values(),
    )
}
TOOLS = {operation.tool_name: operation for operation in OPERATIONS.values() if isinstance(operation, Tool)}
