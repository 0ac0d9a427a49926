"""The operations of `ecos split FILE`. They are the operator's: no agent has them."""

from bot.api.operation import Effect, Handler, Operation, Parts
from bot.features.drafts.plan_files.arguments import FileConfirmed, FileNamed, Preview


def _preview(parts: Parts) -> Handler[FileNamed, Preview]:
    from bot.features.drafts.plan_files.service.handlers import preview_file

    return preview_file


def _write(parts: Parts) -> Handler[FileConfirmed, str]:
    from functools import partial

    from bot.api.calls import Calls
    from bot.features.drafts.plan_files.service.handlers import write_confirmed

    return partial(write_confirmed, parts[Calls])


PREVIEW = Operation("plan_files.preview", FileNamed, Preview, _preview, Effect.READS, slow=True)
WRITE = Operation("plan_files.write", FileConfirmed, str, _write, slow=True)
