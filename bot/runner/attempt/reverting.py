"""Makes the change of the script that takes merged pull requests back."""

from bot.record.clients import AgentAttemptEnding
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.git.workspace import Workspace
from bot.runner.result import AttemptResult

MAX_NAMED_CONFLICTS = 10


async def make_revert(claim: AttemptClaim, workspace: Workspace) -> AttemptResult | None:
    """Take the job's merges out of the workspace's files. Return a result if the attempt ends here."""
    task = claim.job.revert
    if task is None:
        detail = "this issue names nothing to take back: close it, and use `ecos revert`"
        return AttemptResult(AgentAttemptEnding.REFUSED, detail, cause="no-revert")
    claim.progress.on_start()
    if number := await workspace.find_missing_merge(task):
        detail = f"the merge of pull request {number} is not in the history of {workspace.base}"
        return AttemptResult(AgentAttemptEnding.REFUSED, detail, cause="lost-merge", subject=str(number))
    if conflicts := await workspace.revert_merges(task):
        await workspace.discard_work()
        paths = ", ".join(conflicts[:MAX_NAMED_CONFLICTS]) + (", …" if conflicts[MAX_NAMED_CONFLICTS:] else "")
        detail = f"the revert conflicts with later changes in {paths}"
        return AttemptResult(AgentAttemptEnding.REFUSED, detail, cause="revert-conflict", subject=paths)
    return None
