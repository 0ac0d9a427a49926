"""Makes the change of the script that takes merged pull requests back."""

from collections.abc import Sequence

from bot.record.clients import AgentAttemptEnding
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.git.workspace import Workspace
from bot.runner.result import AttemptResult

MAX_NAMED_PATHS = 10


async def make_revert(claim: AttemptClaim, workspace: Workspace) -> AttemptResult | None:
    """Take the attempt's merges out of the workspace's files. Return a result if the attempt ends here."""
    task = claim.spec.revert
    if task is None:
        detail = "this issue names nothing to revert: close it, and use `ecos revert`"
        return AttemptResult(AgentAttemptEnding.REFUSED, detail, cause="no-revert")
    claim.progress.on_start()
    if number := await workspace.find_missing_merge(task):
        detail = f"the merge of pull request {number} is not in the history of {workspace.base}"
        return AttemptResult(AgentAttemptEnding.REFUSED, detail, cause="lost-merge", subject=str(number))
    if conflicts := await workspace.revert_merges(task):
        return await _refuse(workspace, "revert-conflict", "the revert conflicts with later changes in {}", conflicts)
    private_paths, other_paths = await workspace.check_revert()
    if private_paths:
        detail = "the revert would bring back {}, and ecos publishes nothing that may be a secret or a local file"
        return await _refuse(workspace, "revert-private", detail, private_paths)
    if other_paths:
        detail = "ecos cannot publish {} exactly as before the work, so revert that with git"
        return await _refuse(workspace, "revert-inexact", detail, other_paths)
    return None


async def _refuse(workspace: Workspace, cause: str, detail: str, paths: Sequence[str]) -> AttemptResult:
    """Give up the revert because of ``paths``, for which ``detail`` has a placeholder."""
    await workspace.discard_work()
    names = ", ".join(paths[:MAX_NAMED_PATHS]) + (", …" if paths[MAX_NAMED_PATHS:] else "")
    return AttemptResult(AgentAttemptEnding.REFUSED, detail.format(names), cause=cause, subject=names)
