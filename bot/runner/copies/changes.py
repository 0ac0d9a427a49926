"""Lists how the commits of a branch have changed some files."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass

from bot.runner.git.diff import ABSENT_MODE
from bot.runner.git.program import Git

_DIFF_OPTIONS = ("--stdin", "-r", "-z", "--raw", "--no-abbrev")


@dataclass(frozen=True, slots=True)
class PathChange:
    """What one commit has left at a path."""

    commit: str
    time_seconds: int
    path: str
    mode: str
    blob: str
    is_new: bool

    @property
    def is_deletion(self) -> bool:
        return self.mode == ABSENT_MODE


async def list_changes(git: Git, commit: str, paths: Collection[str], *, with_merges: bool) -> list[PathChange]:
    """List the changes at or below ``paths`` up to ``commit``, newest first. No file's content is read."""
    options = ("--full-history", "--date-order", "--timestamp")
    rows = (await git("--literal-pathspecs", "rev-list", *options, commit, "--", *paths)).splitlines()
    times = {row.split()[1]: int(row.split()[0]) for row in rows}
    if not times:
        return []
    diff_options = (*_DIFF_OPTIONS, "--root", "--no-renames", *(["-m"] if with_merges else []))
    output = await git("--literal-pathspecs", "diff-tree", *diff_options, "--", *paths, stdin=_join_lines(times))
    return [
        PathChange(change_commit, times[change_commit], path, new_mode, blob, is_new=old_mode == ABSENT_MODE)
        for change_commit, (old_mode, new_mode, _, blob, _), (path,) in _parse_diffs(output)
    ]


async def list_renames(git: Git, commits: Iterable[str]) -> list[tuple[str, str, str]]:
    """List the commit, the old path and the new path of each file that one of ``commits`` has renamed."""
    options = ("--find-renames", "--no-rename-empty", "--diff-filter=R")  # All empty files are alike.
    output = await git("diff-tree", *_DIFF_OPTIONS, *options, stdin=_join_lines(commits))
    return [(commit, old_path, new_path) for commit, _, (old_path, new_path) in _parse_diffs(output)]


def _join_lines(lines: Iterable[str]) -> str:
    return "".join(f"{line}\n" for line in lines)


def _parse_diffs(output: str) -> Iterator[tuple[str, list[str], list[str]]]:
    """Yield the commit, the fields and the paths of each change that ``git diff-tree --stdin -z --raw`` prints."""
    entries = iter(output.split("\0"))
    commit = ""
    for entry in entries:
        if entry.startswith(":"):
            fields = entry.removeprefix(":").split(" ")
            path_count = 2 if fields[-1].startswith("R") else 1
            yield commit, fields, [next(entries) for _ in range(path_count)]
        else:
            commit = entry
