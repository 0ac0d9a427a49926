"""Reads a plan file of a repository, at one commit."""

import asyncio
from collections.abc import Iterator

from bot.basics.vocabulary import RepoId
from bot.config.lenient_text import decode_repository_file
from bot.config.plain_text import NotTextError
from bot.features.agents.plan_files.master_issue import PlanFile
from bot.features.agents.plan_files.plan_text import build_plan_text
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused
from bot.github.files.contents import MAX_CONTENT_BYTES, build_contents_call, read_contents
from bot.github.files.tree import build_newest_commit_call, read_newest_commit
from bot.github.port import GitHub
from bot.state.base_branches import find_configured_base
from bot.state.model import Repository, State

MAX_REF_SEGMENTS = 5
"""The maximum number of slash-separated segments that are tried as the name of a branch."""


async def read_plan_file(
    github: GitHub, state: State, source_repo: Repository, path: str, target: RepoId, *, has_ref: bool = False
) -> PlanFile:
    """Fetch the plan file ``path`` from ``source_repo`` at the tip of its base, for a master issue in ``target``.

    With ``has_ref``, ``path`` begins with the branch, tag or commit to read. Raises UserMistake or Outage.
    """
    name = source_repo.snapshot.name
    installation = source_repo.installation
    if installation is None:
        raise FileRefused(path, FileRefusalReason.NOT_FOUND, f"ecos is not installed in {name}")
    if {"", ".", ".."}.intersection(path.split("/")):
        raise FileRefused(
            path, FileRefusalReason.NOT_FOUND, "write the path from the repository's root, such as plans/cards.md"
        )
    base = find_configured_base(state, source_repo.snapshot.id)
    candidates = _list_ref_and_path_splits(path) if has_ref else ((base, path),)
    for ref, file_path in candidates:
        commit = read_newest_commit(await github.send(build_newest_commit_call(installation, name, ref)))
        if commit is None:
            continue
        data = read_contents(await github.send(build_contents_call(installation, name, file_path, commit)))
        if data is not None:
            plan = await asyncio.to_thread(build_plan_text, file_path, _decode_file(file_path, data))
            return PlanFile(plan, file_path, target, source_repo.snapshot.id, commit)
    raise FileRefused(
        path, FileRefusalReason.NOT_FOUND, f"{name} has no such file. Check upper and lower case, and that it is pushed"
    )


def _list_ref_and_path_splits(path: str) -> Iterator[tuple[str, str]]:
    """Yield each way to split ``path`` into a ref and the path of a file.

    A branch may have slashes in its name, so a URL does not show where the file's path begins.
    """
    parts = path.split("/")
    for count in range(1, min(len(parts), MAX_REF_SEGMENTS + 1)):
        yield "/".join(parts[:count]), "/".join(parts[count:])


def _decode_file(path: str, data: bytes) -> str:
    """Decode a file's bytes as text. Raises FileRefused if the file is too large or is not text."""
    if len(data) > MAX_CONTENT_BYTES or data == bytes(MAX_CONTENT_BYTES):
        raise FileRefused(path, FileRefusalReason.TOO_LARGE, f"it is larger than {MAX_CONTENT_BYTES:,} bytes")
    try:
        return decode_repository_file(data)
    except NotTextError as error:
        raise FileRefused(path, FileRefusalReason.NO_TEXT, str(error)) from None
