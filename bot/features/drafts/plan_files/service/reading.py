"""Reads a plan file of a repository, at one commit."""

import asyncio
from collections.abc import Iterator

from bot.config.plain_text import NotText, decoded
from bot.features.drafts.plan_files.master_issue import PlanFile
from bot.features.drafts.plan_files.plan_text import build_plan_text
from bot.features.drafts.plan_files.refusal import FileRefused, Reason
from bot.github.files.contents import MOST_SENT, contents_call, read_contents
from bot.github.files.tree import newest_commit_call, read_newest_commit
from bot.github.port import GitHub
from bot.state.model import Repository
from bot.vocabulary import RepoId

MOST_REF_PARTS = 5
"""Of the name of a branch, between its slashes."""


async def read_plan_file(
    github: GitHub, home: Repository, path: str, target: RepoId, *, has_ref: bool = False
) -> PlanFile:
    """``has_ref``: ``path`` begins with a branch, tag or commit. Raises UserMistake or Outage."""
    name = home.snapshot.name
    installation = home.installation
    if installation is None:
        raise FileRefused(path, Reason.NOT_FOUND, f"ecos is not installed in {name}")
    if {"", ".", ".."}.intersection(path.split("/")):
        raise FileRefused(
            path,
            Reason.NOT_FOUND,
            "write the path from the repository's root, such as plans/cards.md",
        )
    candidates = _list_readings(path) if has_ref else ((None, path),)
    for ref, file_path in candidates:
        commit = read_newest_commit(await github.send(newest_commit_call(installation, name, ref)))
        if commit is None:
            continue
        data = read_contents(
            await github.send(contents_call(installation, name, file_path, commit))
        )
        if data is not None:
            plan = await asyncio.to_thread(build_plan_text, file_path, _decode(file_path, data))
            return PlanFile(plan, file_path, target, home.snapshot.id, commit)
    raise FileRefused(
        path,
        Reason.NOT_FOUND,
        f"{name} has no such file. Check upper and lower case, and that it is pushed",
    )


def _list_readings(path: str) -> Iterator[tuple[str, str]]:
    """A branch may have slashes in its name, so an address does not show where the file's path begins."""
    parts = path.split("/")
    for count in range(1, min(len(parts), MOST_REF_PARTS + 1)):
        yield "/".join(parts[:count]), "/".join(parts[count:])


def _decode(path: str, data: bytes) -> str:
    if len(data) > MOST_SENT or data == bytes(MOST_SENT):
        raise FileRefused(path, Reason.TOO_LARGE, f"it is larger than {MOST_SENT:,} bytes")
    try:
        return decoded(data)
    except NotText as error:
        raise FileRefused(path, Reason.NO_TEXT, str(error)) from None
