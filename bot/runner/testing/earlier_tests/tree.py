"""Builds a scratch commit that has new code and the earlier tests. No ref names it, so it is never pushed."""

import asyncio
from collections.abc import Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.runner.git.diff import read_diff
from bot.runner.git.program import Git
from bot.runner.git.tree_entries import TreeEntry, read_contents, read_entries
from bot.toolchains.earlier_suite.selection import EarlierSuite, list_unread_files, prepare_earlier_suite
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.change import Change, CommitFiles

_SCRATCH_AUTHOR = {"user.name": "ecos", "user.email": "ecos@localhost"}


async def read_earlier_suite(git: Git, before: str, commit: str, commands: Sequence[ProjectCommand]) -> EarlierSuite:
    """Read what ``commit`` has changed about the tests that ``commands`` ran in ``before``. Raises Outage."""
    old_entries = await read_entries(git, before)
    new_entries = await read_entries(git, commit)
    changed = [*await read_diff(git, before, commit)]
    old_contents: dict[str, bytes] = {}
    new_contents: dict[str, bytes] = {}
    while True:
        change = Change(
            before=CommitFiles({*old_entries}, old_contents),
            after=CommitFiles({*new_entries}, new_contents),
            changed=changed,
            commands=commands,
        )
        unread = await asyncio.to_thread(list_unread_files, change)
        if not unread:
            return await asyncio.to_thread(prepare_earlier_suite, change)
        old_contents |= await read_contents(git, old_entries, unread)
        new_contents |= await read_contents(git, new_entries, unread)


async def build_earlier_commit(git: Git, before: str, commit: str, suite: EarlierSuite) -> str:
    """Return a commit with the code of ``commit`` and the tests of ``before``. Raises Outage and OSError."""
    old_entries = await read_entries(git, before)
    entries: dict[str, TreeEntry | None] = dict.fromkeys(suite.removed)
    entries |= {path: old_entries[path] for path in suite.restored}
    for path, content in suite.edits.items():
        text = content.decode(errors="surrogateescape")
        object_id = await git("hash-object", "-w", "--stdin", stdin=text)
        is_executable = path in old_entries and old_entries[path].mode == "100755"
        entries[path] = TreeEntry("100755" if is_executable else "100644", object_id.strip())
    return await replace_entries(git, commit, entries)


async def replace_entries(git: Git, commit: str, entries: Mapping[str, TreeEntry | None]) -> str:
    """Return a child of ``commit`` that has ``entries``. ``None`` removes a path."""
    absent = TreeEntry("0", "0" * len(commit))
    rows = (f"{' '.join(entry or absent)}\t{path}\0" for path, entry in entries.items())
    with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        index_file = str(Path(folder, "index"))
        index_git = git.in_folder(git.folder or Path(folder), GIT_INDEX_FILE=index_file)
        await index_git("read-tree", commit)
        await index_git("update-index", "-z", "--index-info", stdin="".join(rows))
        tree = (await index_git("write-tree")).strip()
    options = ("--no-gpg-sign", "-p", commit, "-m", "The earlier tests")
    return (await git.with_settings(_SCRATCH_AUTHOR)("commit-tree", *options, tree)).strip()


async def squash_commits(git: Git, start: str, commit: str) -> str:
    """Return a child of ``start`` that has the files of ``commit``."""
    options = ("--no-gpg-sign", "-p", start, "-m", "The whole change")
    return (await git.with_settings(_SCRATCH_AUTHOR)("commit-tree", *options, f"{commit}^{{tree}}")).strip()
