"""Takes the steps of one crew run that are due, within its budget, and says why it stopped if it fails."""

import asyncio
from collections.abc import Callable

from bot.crews.agent_tasks import Exchange, TaskRunner
from bot.crews.due_steps import find_next_step_name
from bot.crews.llm.errors import CrewAIError, classify_model_error
from bot.crews.llm.providers import resolve_model_route
from bot.crews.llm.server_quirks import ServerQuirks
from bot.crews.matching_steps import run_matching_steps
from bot.crews.model_client import ModelClient, is_guardrail_failure, summarize_error
from bot.crews.port import CrewRequest, Step
from bot.crews.run_budget import BudgetExhausted, RunBudget
from bot.crews.settings import ModelSettings
from bot.crews.split.steps import run_split_steps
from bot.crews.worker.messages import StreamingMode
from bot.record.draft import CrewFault
from bot.system.awake_clock import run_awake_clock
from bot.system.network.failures import Cause
from bot.system.network.libraries import explain_library_causes


class CrewRunFailed(Exception):
    """Raised if the crew did not finish, or its result is invalid. The message is one line for the operator."""

    def __init__(self, fault: CrewFault, message: str) -> None:
        super().__init__(message)
        self.fault = fault


async def take_due_steps(
    request: CrewRequest,
    model: ModelSettings,
    quirks: ServerQuirks,
    exchange: Exchange,
    on_step: Callable[[Step], None],
) -> None:
    """Take the steps due after ``request.done``, and call ``on_step`` with each. Raises :class:`CrewRunFailed`."""
    done = list(request.done)

    def report_step(step: Step) -> None:
        done.append(step)
        on_step(step)

    async with run_awake_clock() as clock:
        client = ModelClient(
            model, RunBudget(request.allowance, model.price), clock, asyncio.sleep, request.book, quirks
        )
        if not resolve_model_route(model).is_openai_compatible:
            client.streaming = StreamingMode.OFF
        runner = TaskRunner(client, exchange)
        try:
            if request.brief.text:
                await run_split_steps(request.brief, request.done, runner, report_step, request.ask)
            else:
                await run_matching_steps(request.brief, request.done, runner, report_step)
        except (CrewAIError, BudgetExhausted) as error:
            if client.spent.calls:  # No finished step will report what these calls really cost.
                await request.book(client.spent)
            cause = client.failure or error
            fault = _classify_failure(cause, is_model_failure=client.failure is not None)
            if fault is CrewFault.DENIED and model.missing_key_reason:
                fault = CrewFault.NO_KEY
            step = find_next_step_name(done, request.brief)
            raise CrewRunFailed(fault, f"{step}: {_describe_cause(cause, fault, model)}") from None


def _classify_failure(cause: Exception, *, is_model_failure: bool) -> CrewFault:
    if isinstance(cause, BudgetExhausted):
        return CrewFault.UNPAID
    if is_model_failure:
        return classify_model_error(cause)
    return CrewFault.INVALID_ANSWER if is_guardrail_failure(cause) else CrewFault.UNANSWERED


def _describe_cause(cause: Exception, fault: CrewFault, model: ModelSettings) -> str:
    if fault is CrewFault.NO_KEY:
        return model.missing_key_reason
    if isinstance(cause, CrewAIError) and fault in (CrewFault.UNREACHABLE, CrewFault.TIMEOUT):
        causes = [
            Cause(link["type"], link["module"], link["message"], link["certificate_code"]) for link in cause.causes
        ]
        if explanation := explain_library_causes(causes, resolve_model_route(model).address):
            return explanation
    return summarize_error(cause, model)
