"""Works out what a pull request has changed since an earlier head, without what only came from its base."""

import re

from bot.basics.errors import Outage
from bot.dashboard.review.changes import BranchChanges, DiffFetcher, FileChanges, identify_change
from bot.github.files.comparison import ChangedFile
from bot.github.objects import replace_fields

_HUNK_POSITION = re.compile(r"^@@ -(\S+) \+(\S+) @@", re.MULTILINE)
_OPPOSITE_STATUS = {"added": "removed", "removed": "added"}


async def fetch_new_changes(fetcher: DiffFetcher, branch: BranchChanges, since: str) -> FileChanges:
    """Fetch the changes of ``branch`` after its head was ``since``. In doubt, a change is new. Raises Outage."""
    repo = branch.repo
    now = branch.changes
    if not since:
        return now
    is_continued = branch.find_commit(since) is not None
    try:
        earlier = await fetcher.compare(repo, branch.base, since)
    except Outage:
        if is_continued:
            raise
        # GitHub may have discarded a commit that a force-push replaced.
        return FileChanges(now.files, now.more_files, repeats_old_lines=True)
    # GitHub compares from a common ancestor, so after a force-push it cannot say how two heads differ.
    step = (await fetcher.compare(repo, since, branch.head)).changes if is_continued else None
    of_base = FileChanges(())
    if earlier.merge_base != branch.merge_base:
        of_base = (await fetcher.compare(repo, earlier.merge_base, branch.merge_base)).changes
    elif step is not None:
        return step
    return _select_new_files(earlier.changes, now, step or FileChanges(()), of_base)


def _select_new_files(earlier: FileChanges, now: FileChanges, step: FileChanges, of_base: FileChanges) -> FileChanges:
    """Return the files that the pull request changes in another way than it did.

    Each has its lines from ``step`` if the base has no share in these, and else its whole change.
    """
    old_files = {file.filename: file for file in earlier.files}
    new_files = {file.filename: file for file in now.files}
    step_files = {file.filename: file for file in step.files}
    base_paths = {path for file in of_base.files for path in (file.filename, file.previous_filename)}
    files = []
    repeats_old_lines = False
    for path in sorted(old_files.keys() | new_files.keys()):
        old = old_files.get(path)
        new = new_files.get(path)
        has_base_changed = of_base.more_files or path in base_paths
        if old and new and _is_same_change(old, new, has_base_changed):
            continue
        if path in step_files and not has_base_changed:
            files.append(step_files[path])
        elif new:
            files.append(new)
            repeats_old_lines |= old is not None
        elif old and not now.more_files and not _has_reached_base(old, of_base):
            files.append(_reverse_change(old))
    return FileChanges(tuple(files), earlier.more_files or now.more_files, repeats_old_lines)


def _is_same_change(old: ChangedFile, new: ChangedFile, has_base_changed: bool) -> bool:
    if has_base_changed and old.patch and new.patch:
        return _HUNK_POSITION.sub("", old.patch) == _HUNK_POSITION.sub("", new.patch)
    return identify_change(old) == identify_change(new)


def _has_reached_base(change: ChangedFile, of_base: FileChanges) -> bool:
    """Tell whether the base has made ``change`` too, which then leaves the diff without being undone."""
    for file in of_base.files:
        if file.filename == change.filename and file.patch and change.patch:
            hunks = _HUNK_POSITION.split(change.patch)[3::3]
            return all(hunk.rstrip("\n") in file.patch for hunk in hunks)
    return identify_change(change) in map(identify_change, of_base.files)


def _reverse_change(file: ChangedFile) -> ChangedFile:
    """Return the change that undoes ``file``."""
    patch = file.patch
    if patch:
        patch = re.sub(r"(?m)^[+-]", lambda sign: "-" if sign[0] == "+" else "+", patch)
        patch = _HUNK_POSITION.sub(r"@@ -\2 +\1 @@", patch)
    return replace_fields(
        file,
        filename=file.previous_filename or file.filename,
        previous_filename=file.previous_filename and file.filename,
        status=_OPPOSITE_STATUS.get(file.status, file.status),
        additions=file.deletions,
        deletions=file.additions,
        patch=patch,
    )
