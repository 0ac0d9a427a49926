"""Compares the copy in a checkout with its source, and writes it there.

It reads and writes git's index, from which git makes the files. So no link is followed, and a disk without the
executable bit loses none.
"""

from collections.abc import Collection, Iterable
from itertools import chain
from pathlib import Path

from bot.record.previews import CopyState
from bot.runner.copies.deletions import find_own_deletions
from bot.runner.copies.errors import CopyRefused, NewCopyRefused, Obstacle, RefusalReason
from bot.runner.copies.paths import REGULAR_MODES, find_obstacle, is_at_or_below, list_folders
from bot.runner.copies.rules import CopyOutcome, RegularFile, SourceFiles, TargetFiles, judge_copy
from bot.runner.git.diff import read_blob_contents
from bot.runner.git.disk_limits.mode_rules import EXECUTABLE_MODE, FILE_MODE
from bot.runner.git.index import read_index, restore_files
from bot.runner.git.program import Git, split_nul_separated
from bot.runner.git.tree_entries import TreeEntry

_ABSENT_VALUES = ("unspecified", "unset")


async def apply_copy(git: Git, checkout: Path, files: SourceFiles) -> CopyOutcome:
    """Write ``files`` into the work tree and the index of ``checkout``, also over edited files.

    Return how the copy related to them before. Raises Outage, and CopyRefused if something is in the way.
    """
    git = git.in_folder(checkout)
    outcome = await compare_copy(git, files)
    await write_copy(git, outcome)
    return outcome


async def compare_copy(git: Git, source: SourceFiles, base: str = "HEAD", *, restores: bool = False) -> CopyOutcome:
    """Compare the index of the checkout in which ``git`` runs with ``source``. Raises Outage and CopyRefused.

    The history of ``base`` tells which files the owner has removed. They are to be written only with ``restores``.
    """
    index = await read_index(git)
    paths = {*source.files, *source.versions, *chain.from_iterable(source.former_paths.values())}
    lacking = source.files.keys() - index.keys()
    absent_paths = {name for path in lacking for name in (path, *source.former_paths.get(path, ()))} - index.keys()
    entries = {path: index[path] for path in paths & index.keys() if index[path].mode in REGULAR_MODES}
    contents = await read_blob_contents(git, {entry.object_id for entry in entries.values()}) if entries else {}
    files = {
        path: RegularFile(contents[entry.object_id], is_executable=entry.mode == EXECUTABLE_MODE)
        for path, entry in entries.items()
    }
    has_attributes = any(path.rpartition("/")[2] == ".gitattributes" for path in index)
    attributes = await _read_attributes(git, source.files) if has_attributes else {}
    target = TargetFiles(
        files,
        text_paths={*attributes.get("text", ()), *attributes.get("eol", ())},
        binary_paths=attributes.get("binary", ()),
        deleted_paths=await find_own_deletions(git, base, absent_paths, source) if absent_paths else (),
        folders=list_folders(index),
    )
    outcome = judge_copy(source, target, restores=restores)
    modes = {path: entry.mode for path, entry in index.items() if path not in outcome.deleted}
    obstacle = find_obstacle(outcome.written, modes)
    if not obstacle and (filtered := sorted(outcome.written.keys() & attributes.get("filter", ()))):
        obstacle = Obstacle(RefusalReason.FILTER, filtered[0])
    if not obstacle and (ignored := await _list_ignored(git, outcome.written.keys() - index.keys())):
        obstacle = Obstacle(RefusalReason.IGNORED, ignored[0])
    if obstacle:
        has_path = any(is_at_or_below(path, source.source.path) for path in index)
        refusal = CopyRefused if has_path or outcome.state is not CopyState.MISSING else NewCopyRefused
        raise refusal(obstacle)
    return outcome


async def write_copy(git: Git, outcome: CopyOutcome) -> None:
    """Make the changes of ``outcome`` in the index and the work tree in which ``git`` runs."""
    if outcome.deleted:
        options = ("--quiet", "--force", "--pathspec-from-file=-", "--pathspec-file-nul")
        await git("--literal-pathspecs", "rm", *options, stdin="\0".join(outcome.deleted))
    if outcome.written:
        blobs = await _store_blobs(git, (file.content for file in outcome.written.values()))
        entries = {
            path: TreeEntry(EXECUTABLE_MODE if file.is_executable else FILE_MODE, blob)
            for (path, file), blob in zip(outcome.written.items(), blobs, strict=True)
        }
        await restore_files(git, entries)


async def _read_attributes(git: Git, paths: Iterable[str]) -> dict[str, set[str]]:
    """Return those of ``paths`` that have each attribute, by its name."""
    repository_git = git.with_settings({"core.attributesFile": ""})
    output = await repository_git("check-attr", "--cached", "--all", "-z", "--stdin", stdin="\0".join(paths))
    fields = output.split("\0")
    attributes: dict[str, set[str]] = {}
    for path, name, value in zip(fields[::3], fields[1::3], fields[2::3], strict=False):
        if value not in _ABSENT_VALUES:
            attributes.setdefault(name, set()).add(path)
    return attributes


async def _list_ignored(git: Git, paths: Collection[str]) -> list[str]:
    """List those of ``paths`` that the repository ignores. The user's own list of ignored files does not count."""
    if not paths:
        return []
    request = "".join(f"./{path}\0" for path in sorted(paths))  # A leading colon would have a meaning for git.
    repository_git = git.with_settings({"core.excludesFile": ""})
    output = await repository_git("check-ignore", "-z", "--stdin", stdin=request, ok=(0, 1))
    return [path.removeprefix("./") for path in split_nul_separated(output)]


async def _store_blobs(git: Git, contents: Iterable[bytes]) -> list[str]:
    """Store ``contents`` exactly as they are, and return their object ids."""
    request = b"".join(b"blob\nmark :1\ndata %d\n%b\nget-mark :1\n" % (len(content), content) for content in contents)
    return (await git("fast-import", "--quiet", stdin=request.decode(errors="surrogateescape"))).split()
