"""Defines the operations of `ecos split FILE`. Only the operator can call them; no agent can."""

from bot.api.operation import Handler, HandlerParts, Operation, OperationEffect
from bot.features.plan_files.arguments import FileConfirmed, FileNamed, MasterIssuePreview


def _build_preview_handler(parts: HandlerParts) -> Handler[FileNamed, MasterIssuePreview]:
    from bot.features.plan_files.service.handlers import preview_file

    return preview_file


def _build_write_handler(parts: HandlerParts) -> Handler[FileConfirmed, str]:
    from functools import partial

    from bot.api.calls import Calls
    from bot.features.plan_files.service.handlers import write_confirmed_file

    return partial(write_confirmed_file, parts[Calls])


PREVIEW = Operation(
    "plan_files.preview",
    FileNamed,
    MasterIssuePreview,
    _build_preview_handler,
    OperationEffect.READS,
    slow=True,
)
WRITE = Operation("plan_files.write", FileConfirmed, str, _build_write_handler, slow=True)
