"""Finds the files of the workflows that a commit or a pull request has. Its coroutines raise Outage."""

from collections.abc import Mapping

from bot.features.pulls.merging.remote.remote_repository import MergeablePull, RemoteRepository

_WORKFLOW_FOLDER = ".github/workflows"
Workflows = Mapping[str, str]
"""The id of each workflow file's content, by its path."""


async def fetch_workflows(ref: str | None, remote: RemoteRepository, *, is_lasting: bool = False) -> Workflows:
    """Fetch the workflows at ``ref``, or without one those of the default branch."""
    entries = await remote.fetch_folder(_WORKFLOW_FOLDER, ref, is_lasting=is_lasting)
    return {path: blob for path, blob in entries.items() if path.endswith((".yml", ".yaml"))}


async def fetch_changed_workflows(pull: MergeablePull, remote: RemoteRepository) -> set[str]:
    """Fetch the paths of the workflows that ``pull`` adds, changes or removes."""
    paths = await remote.fetch_first_changed_paths(pull.number)
    return {path for path in paths if path.startswith(f"{_WORKFLOW_FOLDER}/")}


async def fetch_merged_workflows(pull: MergeablePull, remote: RemoteRepository) -> Workflows:
    """Fetch the workflows that run for ``pull``: those of its base, with its own changes."""
    changed = await fetch_changed_workflows(pull, remote)
    of_base = await fetch_workflows(pull.base_name, remote)
    of_head = await fetch_workflows(pull.head_commit, remote) if changed else {}
    kept = {path: blob for path, blob in of_base.items() if path not in changed}
    return kept | {path: blob for path, blob in of_head.items() if path in changed}
