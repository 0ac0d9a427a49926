"""Defines the operations of `ecos split` for files and sentences. Only the operator can call them; no agent can."""

from functools import partial

from bot.api.operation import Handler, HandlerParts, Operation, OperationEffect
from bot.features.agents.plan_files.arguments import (
    FileConfirmed,
    FileNamed,
    MasterIssuePreview,
    TypedPlan,
    TypedPlanAnswer,
    TypedPlanConfirmed,
)


def _build_preview_handler(parts: HandlerParts) -> Handler[FileNamed, MasterIssuePreview]:
    from bot.features.agents.plan_files.service.handlers import preview_file

    return preview_file


def _build_write_handler(parts: HandlerParts) -> Handler[FileConfirmed, str]:
    from bot.api.calls import Calls
    from bot.features.agents.plan_files.service.handlers import write_confirmed_file

    return partial(write_confirmed_file, parts[Calls])


def _build_typed_preview_handler(parts: HandlerParts) -> Handler[TypedPlan, TypedPlanAnswer]:
    from bot.api.calls import Calls
    from bot.features.agents.plan_files.service.typed import preview_typed_plan

    return partial(preview_typed_plan, parts[Calls])


def _build_typed_write_handler(parts: HandlerParts) -> Handler[TypedPlanConfirmed, str]:
    from bot.api.calls import Calls
    from bot.features.agents.plan_files.service.typed import write_typed_plan

    return partial(write_typed_plan, parts[Calls])


PREVIEW = Operation(
    "plan_files.preview", FileNamed, MasterIssuePreview, _build_preview_handler, OperationEffect.READS, slow=True
)
WRITE = Operation("plan_files.write", FileConfirmed, str, _build_write_handler, slow=True)
PREVIEW_TYPED = Operation(
    "plan_files.preview_typed",
    TypedPlan,
    TypedPlanAnswer,
    _build_typed_preview_handler,
    OperationEffect.READS,
    slow=True,
)
WRITE_TYPED = Operation("plan_files.write_typed", TypedPlanConfirmed, str, _build_typed_write_handler, slow=True)
