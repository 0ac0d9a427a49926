"""The one check that decides whether work may be published. It reads only the files that changed."""

import asyncio
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from copy import replace
from dataclasses import dataclass, field
from enum import Enum
from fnmatch import fnmatchcase
from pathlib import Path

from bot.runner.git.diff import FileChange, read_blob_contents, read_blob_sizes
from bot.runner.git.program import Git, sanitize_message
from bot.runner.git.project_files import read_project_files
from bot.runner.git.served import SERVED_ADDRESS_PATTERN
from bot.runner.git.sibling_paths import find_named_siblings, is_dependency_file
from bot.text.credential_files import is_credential_file_name, is_example_file_name, starts_with_private_key_header
from bot.text.secrets import MIN_SECRET_LENGTH, SecretScanner

MEBIBYTE = 2**20
MAX_FILE_BYTES = 50 * MEBIBYTE
"""The size above which a file is refused, since GitHub warns of it.

GitHub refuses a file of twice this size, so no profile can allow that.
"""
MAX_PROBLEMS_PER_MESSAGE = 10
"""The largest number of problems that one message names."""
_MAX_NAMES_PER_PATH = 3
BATCH_BYTES = 16 * MEBIBYTE
_CONFLICT_MARKER_PATTERN = re.compile(r"^(?:<{7,9}|>{7,9})(?: |\r?$)", re.MULTILINE)


class PathProblem(Enum):
    """A reason why a path may not be published. Each value is the message that the agent gets."""

    SECRET = "holds a secret: take it out, and read it from the environment"
    PRIVATE_FILE = "is a file for credentials: delete it"
    LOCAL_FILE = "is a local file of this machine, or a copy of one: delete it"
    TOO_LARGE = f"is larger than {MAX_FILE_BYTES // MEBIBYTE} MiB: delete it"
    MARKERS = "has conflict markers: resolve the conflict"
    CONFLICT = "has an unresolved conflict: edit it, or keep it as it is with `git add`"
    DELETED = "has a conflict, since it was deleted on GitHub: delete it, and move what you need elsewhere"
    NESTED = "is a git repository of its own: delete its .git, or the folder"
    LFS = "belongs in Git LFS, whose files cannot be pushed: undo its change"
    SIBLING_PATH = (
        "has a path to another repository's checkout, which only exists here: undo that, ecos links it itself"
    )
    SERVED_ADDRESS = "has the address of the runner's copy of a repository: write its address on GitHub"


_RESTORABLE_PROBLEMS = (PathProblem.MARKERS, PathProblem.TOO_LARGE, PathProblem.SIBLING_PATH)
"""The problems that a revert may bring back. A secret is none of them, since the work may have removed a leak."""


@dataclass(frozen=True, slots=True)
class NamedSecrets:
    """The problem of a path that holds secrets whose variables are known."""

    names: tuple[str, ...]

    @property
    def value(self) -> str:
        """The message that the agent gets."""
        names = sanitize_message(", ".join(self.names[:_MAX_NAMES_PER_PATH]))
        more = " and more" if len(self.names) > _MAX_NAMES_PER_PATH else ""
        return f"holds a secret ({names}{more}): take it out, and read it from the environment"


PathProblems = Mapping[str, PathProblem | NamedSecrets]
"""The problem of each path that may not be published."""


@dataclass(frozen=True, slots=True)
class PublishRules:
    """The settings of the check before publishing: the secrets to look for, and the paths that are exempt."""

    secrets: SecretScanner = field(default_factory=SecretScanner)
    allowed: Sequence[str] = ()
    """Patterns of the paths that are published as they are, unless they hold a secret whose value is known."""
    siblings: Sequence[Path] = ()
    """The folders beside the working tree, to which no manifest may get a path."""
    named_files: Sequence[str] = ()
    """The files that would be litter if the task or the summary did not name them. They are checked as usual."""
    changes_modes: bool = False
    """Whether the task or the summary speaks of executable bits."""
    approved_workflows: str = ""
    """The digest of the only change of workflows and local actions that may be published."""
    local_paths: Sequence[str] = ()
    """Where local files are put. No new file there is published, whatever is ``allowed``."""
    local_contents: Sequence[bytes] = field(default=(), repr=False)
    """The contents of the local files. They are not published under another name either."""
    large_files: Sequence[str] = ()
    """The files that may be as large as GitHub allows. They are otherwise checked as usual."""

    def is_local(self, path: str) -> bool:
        return any(path.casefold() == local.casefold() for local in self.local_paths)

    def is_copy_of_local_file(self, content: bytes) -> bool:
        """Return whether ``content`` is that of a local file. A file as short as ``{}`` has nothing of its own."""
        # Git may have converted the line ends.
        originals = (local.replace(b"\r", b"").strip() for local in self.local_contents)
        return any(
            len(local) >= MIN_SECRET_LENGTH and local == content.replace(b"\r", b"").strip() for local in originals
        )

    def may_be_litter(self, path: str) -> bool:
        return not (path in self.named_files or self.is_allowed(path))

    def is_allowed(self, path: str) -> bool:
        """Return whether ``path`` matches one of the ``allowed`` patterns, or lies in an allowed folder."""
        return any(fnmatchcase(path, pattern) or path.startswith(f"{pattern.rstrip('/')}/") for pattern in self.allowed)


async def check_changes(
    git: Git,
    diffs_by_parent: Mapping[str, Mapping[str, FileChange]],
    workspace_problems: PathProblems,
    rules: PublishRules,
) -> PathProblems:
    """Return the problems that forbid publishing a tree. Content that GitHub already has is no problem.

    ``diffs_by_parent`` has the difference from each parent of the future commit to the tree.
    ``workspace_problems`` are the problems that only the workspace shows.
    """
    diffs = list(diffs_by_parent.values())
    if rules.siblings and any(map(is_dependency_file, diffs[0])):
        rules = await _exempt_known_siblings(git, diffs_by_parent, rules)
    changed_files = [
        [diff[path] for diff in diffs]
        for path, change in diffs[0].items()
        if change.has_content and all(path in diff for diff in diffs)
    ]
    sizes = await read_blob_sizes(git, _collect_object_ids(changed_files))
    problems = dict(workspace_problems)
    ids_on_github = {change.old_id for diff in diffs for change in diff.values()}
    files_to_read = []
    for versions in changed_files:
        if problem := _check_name_and_size(versions, sizes, rules):
            problems[versions[0].path] = problem
        elif versions[0].new_id not in ids_on_github:  # A file that was only moved shows nothing new.
            files_to_read.append(versions)

    def count_bytes(versions: ChangesFromParents) -> int:
        return sum(sizes.get(object_id, 0) for object_id in _collect_object_ids([versions]))

    for batch in split_into_batches(files_to_read, count_bytes):
        contents = await read_blob_contents(git, _collect_object_ids(batch) & sizes.keys())
        problems |= await asyncio.to_thread(_check_contents, batch, contents, rules)
    # A local file often begins as a copy of the repository's example, which a revert may bring back.
    for path in [path for path in problems if problems[path] is PathProblem.LOCAL_FILE and not rules.is_local(path)]:
        if await _has_history_content(git, diffs_by_parent, diffs[0][path].new_id):
            del problems[path]
    return problems


async def excuse_restored_content(
    git: Git, problems: PathProblems, diffs_by_commit: Mapping[str, Mapping[str, FileChange]], rules: PublishRules
) -> PathProblems:
    """Return ``problems`` without the harmless ones that a file had before the work that is reverted.

    ``diffs_by_commit`` is as for :func:`check_changes`, and also has the commits from before that work.
    """
    new_problems = await check_changes(git, diffs_by_commit, {}, rules)
    # A file that is too large was not read, so its size may hide a secret.
    if large_files := [path for path in problems.keys() - new_problems if problems[path] is PathProblem.TOO_LARGE]:
        parent, diff = next(iter(diffs_by_commit.items()))
        large_diff = {path: diff[path] for path in large_files}
        problems = await check_changes(git, {parent: large_diff}, problems, replace(rules, large_files=large_files))
    return {path: why for path, why in problems.items() if why not in _RESTORABLE_PROBLEMS or path in new_problems}


async def _has_history_content(git: Git, tips: Iterable[str], object_id: str) -> bool:
    """Return whether a file has had the content ``object_id`` in the history of one of ``tips``."""
    options = ("--no-show-signature", "--max-count=1", "--format=%H", f"--find-object={object_id}")
    return bool((await git("log", *options, *tips, "--")).strip())


async def _exempt_known_siblings(git: Git, parents: Iterable[str], rules: PublishRules) -> PublishRules:
    """Return ``rules`` without the siblings to which a manifest on GitHub has a path already."""
    siblings = set(rules.siblings)
    for parent in parents:
        files = await read_project_files(git, parent, is_dependency_file)
        for path, text in files.texts.items():
            siblings -= find_named_siblings(path, text, siblings)
    return replace(rules, siblings=tuple(siblings))


def describe_path_problems(problems: PathProblems, secrets: SecretScanner) -> str:
    """Format ``problems`` as one line for the agent, with secrets masked in the paths."""
    lines = [f"{sanitize_message(secrets.mask(path))} {problem.value}" for path, problem in problems.items()]
    if len(lines) > MAX_PROBLEMS_PER_MESSAGE:
        lines[MAX_PROBLEMS_PER_MESSAGE:] = [f"and {len(lines) - MAX_PROBLEMS_PER_MESSAGE} more"]
    return "; ".join(lines)


ChangesFromParents = Sequence[FileChange]
"""The changes of one path, with one change for each parent of the future commit."""


def _collect_object_ids(changed_files: Sequence[ChangesFromParents]) -> set[str]:
    changes = [change for versions in changed_files for change in versions]
    return {change.new_id for change in changes} | {change.old_id for change in changes}


def split_into_batches[T](files: Iterable[T], count_bytes: Callable[[T], int]) -> Iterator[list[T]]:
    """Divide the files into batches that fit into memory."""
    batch: list[T] = []
    batch_bytes = 0
    for file in files:
        batch.append(file)
        batch_bytes += count_bytes(file)
        if batch_bytes > BATCH_BYTES:
            yield batch
            batch = []
            batch_bytes = 0
    if batch:
        yield batch


def _check_name_and_size(
    versions: ChangesFromParents, sizes: Mapping[str, int], rules: PublishRules
) -> PathProblem | NamedSecrets | None:
    """Return the problem that a file's size or a new file's name shows, or ``None`` if there is none."""
    path = versions[0].path
    was_large = any(sizes.get(change.old_id, 0) > MAX_FILE_BYTES for change in versions)
    limit = 2 * MAX_FILE_BYTES if was_large or path in rules.large_files or rules.is_allowed(path) else MAX_FILE_BYTES
    if sizes[versions[0].new_id] > limit:
        return PathProblem.TOO_LARGE
    if not all(change.is_new for change in versions):
        return None
    if rules.is_local(path):
        return PathProblem.LOCAL_FILE
    if secrets := rules.secrets.find(path):
        return _name_secrets(secrets, rules)
    is_private = is_credential_file_name(path) and not _is_example_or_allowed(path, rules)
    return PathProblem.PRIVATE_FILE if is_private else None


def _name_secrets(secrets: Iterable[str], rules: PublishRules) -> PathProblem | NamedSecrets:
    names = rules.secrets.list_names(secrets)
    return NamedSecrets(tuple(names)) if names else PathProblem.SECRET


def _is_example_or_allowed(path: str, rules: PublishRules) -> bool:
    return is_example_file_name(path) or rules.is_allowed(path)


def _check_contents(
    batch: Sequence[ChangesFromParents], contents: Mapping[str, bytes], rules: PublishRules
) -> PathProblems:
    """Find the files in ``batch`` that add a secret, a key file, conflict markers or a path of this machine."""
    problems: dict[str, PathProblem | NamedSecrets] = {}
    for versions in batch:
        path = versions[0].path
        text = decode_content(contents[versions[0].new_id])
        earlier_texts = [decode_content(contents.get(change.old_id, b"")) for change in versions]
        find_secrets = rules.secrets.find_known_secret_values if rules.is_allowed(path) else rules.secrets.find
        secrets = find_secrets(text)
        marker_count = 0 if rules.is_allowed(path) else len(_CONFLICT_MARKER_PATTERN.findall(text))
        if secrets and (new_secrets := secrets.difference(*map(find_secrets, earlier_texts))):
            problems[path] = _name_secrets(new_secrets, rules)
        elif rules.is_copy_of_local_file(contents[versions[0].new_id]):
            problems[path] = PathProblem.LOCAL_FILE
        elif (
            starts_with_private_key_header(text) and not any(earlier_texts) and not _is_example_or_allowed(path, rules)
        ):
            problems[path] = PathProblem.PRIVATE_FILE
        elif marker_count and all(
            marker_count > len(_CONFLICT_MARKER_PATTERN.findall(earlier_text)) for earlier_text in earlier_texts
        ):
            problems[path] = PathProblem.MARKERS
        elif problem := _check_local_paths(path, text, earlier_texts, rules):
            problems[path] = problem
    return problems


def _check_local_paths(path: str, text: str, earlier_texts: Sequence[str], rules: PublishRules) -> PathProblem | None:
    """Return the problem of a file that has come to depend on a folder which only this machine has."""
    had_address = any(map(SERVED_ADDRESS_PATTERN.search, earlier_texts))
    if SERVED_ADDRESS_PATTERN.search(text) and not had_address:
        return PathProblem.SERVED_ADDRESS
    is_checked = rules.siblings and is_dependency_file(path) and not rules.is_allowed(path)
    if is_checked and find_named_siblings(path, text, rules.siblings):
        return PathProblem.SIBLING_PATH
    return None


def decode_content(content: bytes) -> str:
    # Without its zero bytes, the UTF-16 that PowerShell writes reads like ASCII.
    return content.replace(b"\0", b"").decode(errors="replace")
