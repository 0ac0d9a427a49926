"""Defines the operations of `ecos split` for files and sentences. Only the operator can call them; no agent can."""

from functools import partial

from bot.api.calls import Calls
from bot.api.operation import Handler, HandlerParts, Operation, OperationEffect
from bot.features.agents.plan_files.arguments import (
    FileConfirmed,
    FileNamed,
    MasterIssuePreview,
    TypedPlan,
    TypedPlanAnswer,
    TypedPlanConfirmed,
)
from bot.features.agents.plan_files.service.handlers import preview_file, write_confirmed_file
from bot.features.agents.plan_files.service.typed import preview_typed_plan, write_typed_plan


def _build_preview_handler(parts: HandlerParts) -> Handler[FileNamed, MasterIssuePreview]:
    return preview_file


def _build_write_handler(parts: HandlerParts) -> Handler[FileConfirmed, str]:
    return partial(write_confirmed_file, parts[Calls])


def _build_typed_preview_handler(parts: HandlerParts) -> Handler[TypedPlan, TypedPlanAnswer]:
    return partial(preview_typed_plan, parts[Calls])


def _build_typed_write_handler(parts: HandlerParts) -> Handler[TypedPlanConfirmed, str]:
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
