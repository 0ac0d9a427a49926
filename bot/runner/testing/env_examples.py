"""Finds the files such as ``.env`` that a repository ignores, and of which it has an example."""

import posixpath
import re
from collections.abc import Collection
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.program import Git, split_nul_separated
from bot.runner.git.tree_entries import read_entries
from bot.runner.parts import RunnerParts

_EXAMPLE_WORD = "(?:example|sample|template|tmpl|tpl|dist|defaults?)"
_EXAMPLE_NAMES = (
    re.compile(rf"\.?env(?P<stage>\.[\w-]+)?[._-]{_EXAMPLE_WORD}", re.IGNORECASE | re.ASCII),
    re.compile(rf"\.?{_EXAMPLE_WORD}[._-]env(?P<stage>\.[\w-]+)?", re.IGNORECASE | re.ASCII),
)
"""Such as ``.env.example``, ``env.sample``, ``.env.test.dist`` and ``example.env``."""
_IGNORE_FILE = ".gitignore"


def list_files_with_example(paths: Collection[str]) -> list[str]:
    """List the files that an example among ``paths`` stands for, and that are not among them. The root's are first."""
    files = set()
    for path in paths:
        folder, name = posixpath.split(path)
        for pattern in _EXAMPLE_NAMES:
            if example := pattern.fullmatch(name):
                files.add(posixpath.join(folder, f".env{example['stage'] or ''}"))
    return sorted(files.difference(paths), key=lambda path: (path.count("/"), path))


async def list_unlisted_env_files(parts: RunnerParts, base: BaseCommit) -> list[str]:
    """List the files that ``base`` ignores and has an example of, and that ``local_files`` lacks. Raises Outage."""
    ignored = await list_ignored_env_files(parts.workspaces.get_clone(base.remote).git, base.commit)
    listed = parts.profile.local_files_for(base.repository)
    return [path for path in ignored if path not in listed and path.isprintable()]


async def list_ignored_env_files(git: Git, commit: str) -> list[str]:
    """List the files that ``commit`` ignores and has an example of. Raises Outage."""
    entries = await read_entries(git, commit)
    files = list_files_with_example(entries.keys())
    if not files:
        return []
    ignore_files = {
        path: entry
        for path, entry in entries.items()
        if posixpath.basename(path) == _IGNORE_FILE and entry.mode.startswith("100")  # git follows no link here.
    }
    with TemporaryDirectory(prefix="ecos-ignored-", ignore_cleanup_errors=True) as folder:
        scratch = git.in_folder(Path(folder), GIT_WORK_TREE=folder, GIT_INDEX_FILE=str(Path(folder, "index")))
        scratch = scratch.with_settings({"core.excludesFile": ""})  # Only the repository's own rules count.
        rows = "".join(f"{entry.mode} {entry.object_id}\t{path}\0" for path, entry in ignore_files.items())
        await scratch("update-index", "-z", "--index-info", stdin=rows)
        # With this flag, git reads the rules from the index, so no file of the repository is written.
        await scratch("update-index", "-z", "--skip-worktree", "--stdin", stdin=await scratch("ls-files", "-z"))
        # A leading colon would have a meaning for git.
        request = "".join(f"./{path}\0" for path in files)
        ignored = await scratch("check-ignore", "-z", "--stdin", stdin=request, ok=(0, 1, 128))
    return [path.removeprefix("./") for path in split_nul_separated(ignored)]
