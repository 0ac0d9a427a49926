"""The operations behind ``ecos merge`` and ``ecos checkout``. Only the terminal may call them, and no agent."""

from functools import partial

from bot.api.calls import Calls
from bot.api.operation import Handler, HandlerParts, Operation, OperationEffect
from bot.features.pulls.merging.request.arguments import (
    ClosePlan,
    JudgeChecks,
    JudgedChecks,
    ListMerge,
    MergeList,
    RequestMerge,
)
from bot.features.pulls.merging.tools.closing import close_plan_for_terminal
from bot.features.pulls.merging.tools.plan_pulls import list_plan_pulls
from bot.features.pulls.merging.tools.service import (
    judge_checks_for_terminal,
    list_merge_for_terminal,
    request_merge_for_terminal,
)
from bot.runner_api.plan_pulls import ListPlanPulls, PlanPulls


def _make_list_handler(parts: HandlerParts) -> Handler[ListMerge, MergeList]:
    return list_merge_for_terminal


def _make_request_handler(parts: HandlerParts) -> Handler[RequestMerge, bool]:
    return partial(request_merge_for_terminal, parts[Calls])


def _make_checks_handler(parts: HandlerParts) -> Handler[JudgeChecks, JudgedChecks]:
    return judge_checks_for_terminal


def _make_close_handler(parts: HandlerParts) -> Handler[ClosePlan, bool]:
    return partial(close_plan_for_terminal, parts[Calls])


def _make_pulls_handler(parts: HandlerParts) -> Handler[ListPlanPulls, PlanPulls]:
    return list_plan_pulls


PULLS_OPERATION = Operation(
    "merge.pulls", ListPlanPulls, PlanPulls, _make_pulls_handler, OperationEffect.READS, slow=True
)
CLOSE_OPERATION = Operation("merge.close", ClosePlan, bool, _make_close_handler, slow=True)
CHECKS_OPERATION = Operation(
    "merge.checks", JudgeChecks, JudgedChecks, _make_checks_handler, OperationEffect.READS, slow=True
)
LIST_OPERATION = Operation("merge.list", ListMerge, MergeList, _make_list_handler, OperationEffect.READS, slow=True)
REQUEST_OPERATION = Operation("merge.request", RequestMerge, bool, _make_request_handler, slow=True)
