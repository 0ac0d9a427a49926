"""The one check that decides whether work may be published. It reads only the files that changed."""

import asyncio
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from fnmatch import fnmatchcase

from bot.runner.git.diff import FileChange, read_contents, read_sizes
from bot.runner.git.program import Git, shown
from bot.text.credential_files import is_example_name, is_key_file, is_private_name
from bot.text.secrets import Secrets

MEBIBYTE = 2**20
LARGEST = 50 * MEBIBYTE
"""GitHub warns of a larger file. It refuses one of twice this size, so no profile can allow that."""
MOST_NAMED = 10
"""The most findings in one message."""
_BATCH = 16 * MEBIBYTE
_MARKER = re.compile(r"^(?:<{7,9}|>{7,9})(?: |\r?$)", re.MULTILINE)


class Problem(Enum):
    """What is wrong with a path, in the words that the agent gets."""

    SECRET = "holds a secret: take it out, and read it from the environment"  # noqa: S105 it is a message
    PRIVATE_FILE = "is a file for credentials: delete it"
    TOO_LARGE = f"is larger than {LARGEST // MEBIBYTE} MiB: delete it"
    MARKERS = "has conflict markers: resolve the conflict"
    CONFLICT = "has an unresolved conflict: edit it, or keep it as it is with `git add`"
    DELETED = "has a conflict, since it was deleted on GitHub: delete it, and move what you need elsewhere"
    NESTED = "is a git repository of its own: delete its .git, or the folder"
    LFS = "belongs in Git LFS, whose files cannot be pushed: undo its change"


Findings = Mapping[str, Problem]


@dataclass(frozen=True, slots=True)
class Rules:
    secrets: Secrets = field(default_factory=Secrets)
    allowed: Sequence[str] = ()
    """Patterns of the paths that are published as they are, unless they hold a secret whose value is known."""

    def allows(self, path: str) -> bool:
        return any(
            fnmatchcase(path, pattern) or path.startswith(f"{pattern.rstrip('/')}/")
            for pattern in self.allowed
        )


async def check_changes(
    git: Git, diffs: Sequence[Mapping[str, FileChange]], in_workspace: Findings, rules: Rules
) -> Findings:
    """Find what forbids publishing a tree. What GitHub has already is no finding.

    ``diffs``: from each parent of the future commit to the tree. ``in_workspace``: what only the workspace shows.
    """
    changed = [
        [diff[path] for diff in diffs]
        for path, change in diffs[0].items()
        if change.has_content and all(path in diff for diff in diffs)
    ]
    sizes = await read_sizes(git, _list_ids(changed))
    findings = dict(in_workspace)
    on_github = {change.old_id for diff in diffs for change in diff.values()}
    readable = []
    for versions in changed:
        if problem := _check_name_and_size(versions, sizes, rules):
            findings[versions[0].path] = problem
        elif versions[0].new_id not in on_github:  # A file that was only moved shows nothing new.
            readable.append(versions)
    for batch in _divide(readable, sizes):
        contents = await read_contents(git, _list_ids(batch) & sizes.keys())
        findings |= await asyncio.to_thread(_check_contents, batch, contents, rules)
    return findings


def describe_findings(findings: Findings, secrets: Secrets) -> str:
    lines = [f"{shown(secrets.mask(path))} {problem.value}" for path, problem in findings.items()]
    if len(lines) > MOST_NAMED:
        lines[MOST_NAMED:] = [f"and {len(lines) - MOST_NAMED} more"]
    return "; ".join(lines)


Versions = Sequence[FileChange]
"""The change of one path from each parent."""


def _list_ids(changed: Sequence[Versions]) -> set[str]:
    changes = [change for versions in changed for change in versions]
    return {change.new_id for change in changes} | {change.old_id for change in changes}


def _divide(changed: Sequence[Versions], sizes: Mapping[str, int]) -> Iterator[list[Versions]]:
    """Divide the files into batches that fit into memory."""
    batch: list[Versions] = []
    size = 0
    for versions in changed:
        batch.append(versions)
        size += sum(sizes.get(object_id, 0) for object_id in _list_ids([versions]))
        if size > _BATCH:
            yield batch
            batch = []
            size = 0
    if batch:
        yield batch


def _check_name_and_size(
    versions: Versions, sizes: Mapping[str, int], rules: Rules
) -> Problem | None:
    path = versions[0].path
    was_large = any(sizes.get(change.old_id, 0) > LARGEST for change in versions)
    limit = 2 * LARGEST if was_large or rules.allows(path) else LARGEST
    if sizes[versions[0].new_id] > limit:
        return Problem.TOO_LARGE
    if not all(change.is_new for change in versions):
        return None
    if rules.secrets.find(path):
        return Problem.SECRET
    is_private = is_private_name(path) and not _is_example(path, rules)
    return Problem.PRIVATE_FILE if is_private else None


def _is_example(path: str, rules: Rules) -> bool:
    return is_example_name(path) or rules.allows(path)


def _check_contents(
    batch: Sequence[Versions], contents: Mapping[str, bytes], rules: Rules
) -> Findings:
    findings = {}
    for versions in batch:
        path = versions[0].path
        text = _decode(contents[versions[0].new_id])
        earlier = [_decode(contents.get(change.old_id, b"")) for change in versions]
        find = rules.secrets.find_known if rules.allows(path) else rules.secrets.find
        secrets = find(text)
        markers = 0 if rules.allows(path) else len(_MARKER.findall(text))
        if secrets and secrets.difference(*map(find, earlier)):
            findings[path] = Problem.SECRET
        elif is_key_file(text) and not any(earlier) and not _is_example(path, rules):
            findings[path] = Problem.PRIVATE_FILE
        elif markers and all(markers > len(_MARKER.findall(old)) for old in earlier):
            findings[path] = Problem.MARKERS
    return findings


def _decode(content: bytes) -> str:
    # Without its zero bytes, the UTF-16 that PowerShell writes reads like ASCII.
    return content.replace(b"\0", b"").decode(errors="replace")
