"""Finds the checks of earlier pull requests that cannot come on this one. Its coroutines raise Outage.

Only the files of the workflows can show that. In doubt, a check is still awaited.
"""

from collections.abc import Sequence

from bot.basics.record import Record
from bot.features.pulls.ci.workflow_events import can_run_on_pull
from bot.features.pulls.merging.checks.workflow_files import Workflows, fetch_merged_workflows, fetch_workflows
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, RemoteRepository
from bot.state.check_judge import CheckKey, CheckOutcome, CheckResult


async def fetch_retired_keys(
    pull: MergeablePull, absent: Sequence[CheckResult], results: Sequence[CheckResult], remote: RemoteRepository
) -> set[CheckKey]:
    """Fetch which of the ``absent`` results of earlier pull requests cannot come on ``pull``, which has ``results``."""
    of_workflows = [check for check in absent if check.workflow_path and check.commit]
    if not of_workflows:
        return set()
    commits = sorted({check.commit for check in of_workflows})
    earlier = {commit: await fetch_workflows(commit, remote, is_lasting=True) for commit in commits}
    # A run may have had a file that only the base had then.
    known = [check for check in of_workflows if check.workflow_path in earlier[check.commit]]
    if not known:
        return set()
    workflows = _PullWorkflows(pull, await fetch_merged_workflows(pull, remote), results, remote)
    can_come = {check.key for check in known if await workflows.can_bring(check, earlier[check.commit])}
    return {check.key for check in known} - can_come


class _PullWorkflows(Record):
    """The workflows of one pull request, with the results that it has."""

    pull: MergeablePull
    files: Workflows
    results: Sequence[CheckResult]
    remote: RemoteRepository

    async def can_bring(self, check: CheckResult, earlier: Workflows) -> bool:
        """Return whether to await ``check``, which ran on a commit with the ``earlier`` workflows."""
        path = check.workflow_path
        changed = [other for other, blob in self.files.items() if earlier.get(other) != blob]
        if not await self._can_run(path):
            # Its jobs may have moved to another file, whose run must end first.
            heirs = changed if self.files.get(path) != earlier[path] else ()
            return any([await self._can_run(other) for other in heirs if not self._has_ended(other)])
        if not (check.is_job and self._has_ended(path)):
            return True
        file = await self._fetch_file(path)
        # A workflow that it calls names some of its jobs.
        return not any(other == path or other.encode() in file for other in changed)

    async def _can_run(self, path: str) -> bool:
        if path not in self.files:
            return False
        head_branch = self.pull.head.ref if self.pull.head else ""
        return can_run_on_pull(await self._fetch_file(path), head_branch, self.pull.base_name)

    def _has_ended(self, path: str) -> bool:
        outcomes = {check.outcome for check in self.results if check.workflow_path == path and not check.is_job}
        return CheckOutcome.PASSED in outcomes and CheckOutcome.RUNNING not in outcomes

    async def _fetch_file(self, path: str) -> bytes:
        return await self.remote.fetch_small_blob(self.files[path]) or b""
