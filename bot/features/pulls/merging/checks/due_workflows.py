"""Reads from the workflows' files which runs a commit should get, where earlier commits cannot tell.

GitHub deletes runs after 90 days, so a quiet repository seems to have no CI. The coroutines raise Outage.
"""

from collections.abc import Sequence

from bot.features.pulls.ci.workflow_events import (
    ChangedPaths,
    may_run_on_push,
    must_run_on_pull,
    read_job_names,
    read_workflow_name,
)
from bot.features.pulls.merging.checks.workflow_files import Workflows, fetch_merged_workflows, fetch_workflows
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, RemoteRepository
from bot.github import ci, reader
from bot.state.check_judge import CheckOutcome, CheckResult

_LISTED_FILES = 100
"""The number of a pull request's files that ecos reads."""


async def fetch_workflows_due_on_pull(
    pull: MergeablePull, results: Sequence[CheckResult], remote: RemoteRepository
) -> list[CheckResult]:
    """Fetch the workflows that ``pull`` surely starts, and that its ``results`` lack. The wait for one has no end."""
    # A workflow that the head lacks may be newer than the last push, which then has not started it.
    of_head = _select_absent(await fetch_workflows(pull.head_commit, remote), results)
    if not of_head:
        return []
    merged = await fetch_merged_workflows(pull, remote)
    changed = await _fetch_changed_paths(pull.number, remote)
    # The push to a fork starts its runs there.
    head_branch = pull.head.ref if pull.head and pull.is_from_own_repository else ""
    due = {}
    for path in of_head.keys() & merged.keys():
        files = [await remote.fetch_small_blob(blob) or b"" for blob in dict.fromkeys((of_head[path], merged[path]))]
        if all(must_run_on_pull(file, head_branch, pull.base_name, changed) for file in files):
            due[path] = files[-1]
    return await _list_enabled(due, remote)


async def fetch_workflows_due_after_merge(
    number: int, branch: str, commit: str, results: Sequence[CheckResult], remote: RemoteRepository
) -> list[CheckResult]:
    """Fetch the workflows that the merge of ``number`` may start, and that the ``results`` of its ``commit`` lack."""
    absent = _select_absent(await fetch_workflows(commit, remote), results)
    if not absent:
        return []
    changed = await _fetch_changed_paths(number, remote)
    files = {path: await remote.fetch_small_blob(blob) or b"" for path, blob in absent.items()}
    due = {path: file for path, file in files.items() if may_run_on_push(file, branch, changed)}
    return await _list_enabled(due, remote)


def _select_absent(workflows: Workflows, results: Sequence[CheckResult]) -> Workflows:
    present = {check.workflow_path for check in results}
    return {path: blob for path, blob in workflows.items() if path not in present}


async def _fetch_changed_paths(number: int, remote: RemoteRepository) -> ChangedPaths:
    paths = await remote.fetch_first_changed_paths(number)
    return ChangedPaths(paths, is_whole=len(paths) < _LISTED_FILES)


async def _list_enabled(files: dict[str, bytes], remote: RemoteRepository) -> list[CheckResult]:
    """List a missing run for each of the workflow ``files`` that GitHub would start, apart from ecos's own Action."""
    names = {
        path: read_workflow_name(file) or path.rpartition("/")[2]
        for path, file in sorted(files.items())
        if not ci.are_only_own_jobs(read_job_names(file))
    }
    listed = await remote.fetch_list(ci.WORKFLOWS) if names else None
    # Without the right to read this list, ecos would not see the runs either.
    if listed is None or await _is_actions_off(remote):
        return []
    enabled = {workflow.path for workflow in listed if not workflow.is_disabled}
    if unlisted := names.keys() - {workflow.path for workflow in listed}:
        # Apart from those that have runs, GitHub lists the workflows of the default branch that it has taken up.
        enabled |= unlisted - (await fetch_workflows(None, remote)).keys()
    return [
        CheckResult(key=path, name=name, outcome=CheckOutcome.MISSING, workflow_path=path)
        for path, name in names.items()
        if path in enabled
    ]


async def _is_actions_off(remote: RemoteRepository) -> bool:
    """Return whether Actions is known to be turned off in the repository. Only an administrator may read that."""
    outcome = await remote.send(ci.build_actions_permissions_call(remote.installation, remote.name))
    permissions = reader.parse_if_present(outcome, ci.ActionsPermissions, "the settings of Actions")
    return permissions is not None and not permissions.enabled
