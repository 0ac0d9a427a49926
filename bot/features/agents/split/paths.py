"""Compares the paths in a model's draft with the files of the repositories. Pure.

A wrong path drops no issue. The planner is told, and ecos marks what stays missing as new.
"""

import re
from collections.abc import Iterator, Mapping
from copy import replace

from bot.basics.record import Record
from bot.crews.split.due_steps import DraftNote
from bot.crews.split_draft import LeftOut, LeftOutKind, ProposedIssue, SplitDraft
from bot.github.files.tree import FileTree
from bot.text.lazy_pattern import compile_lazily

MAX_EVIDENCE_FILES = 5
"""The maximum number of files that count as evidence that one line of the plan is done."""

_PATH = r"(?:(?P<repository>[\w./-]+):(?=[^\W\d]|\.))?(?:\./)?(?P<path>[\w.][\w.@+\[\]/-]*)"
_LOCATION_SUFFIX = r"(?::[0-9][0-9-]*|::[\w:]+|#L[0-9L-]+)?"
_NEW_MARK = r"(?P<mark> ?\((?:new|nouveau|nouvelle|à créer)\b[^()\n]{0,20}\))?"
_FILE_REFERENCE = compile_lazily(_PATH + _LOCATION_SUFFIX)
_CODE_OR_PATH = compile_lazily(
    r"(?s:(?P<fence>```+|~~~+).*?(?:(?P=fence)|\Z))"
    rf"|(?:`(?P<code>[^`\n]+)`|(?<![^\s(])(?P<bare>[\w.:-]+/[\w./-]*\.\w+)(?![\w/])){_NEW_MARK}",
    re.IGNORECASE,
)
"""Matches a code block, which is skipped, a span of inline code, or a path in prose."""
_SOURCE_FILE_EXTENSION = compile_lazily(
    r"[^/]\.(?:py|[jt]sx?|mjs|go|rs|rb|java|kt|cs|cpp|php|sh|ps1|sql|html|css|vue|md|rst|toml|ya?ml)$"
)
_EXTENSION = compile_lazily(r"\.[A-Za-z]\w{0,9}$")
_HOST_NAME = compile_lazily(r"[\w.-]+\.(?:com|org|net|io|dev)/")


class CheckedPaths(Record):
    """The result of checking the paths in a draft against the repositories' files."""

    proposal: SplitDraft
    """The draft with only existing files as evidence, and with each missing path marked as new."""
    remarks: tuple[DraftNote, ...]
    """The remarks on wrong paths, for the planner."""


def list_repositories_with_paths(split_draft: SplitDraft) -> set[str]:
    """Return the repositories in which ``split_draft`` names paths. The empty name means the plan's own."""
    names = set()
    for issue in split_draft.issues:
        for match in _CODE_OR_PATH.finditer(issue.body):
            if file := _parse_path(match):
                names.add(file["repository"] or issue.repository)
    for entry in split_draft.left_out:
        names.update(_split_repository_and_path(name)[0] for name in entry.files[:MAX_EVIDENCE_FILES])
    return names


def check_paths(split_draft: SplitDraft, trees: Mapping[str, FileTree], mark: str) -> CheckedPaths:
    """Check the paths in ``split_draft`` against ``trees``, and put ``mark`` after those that do not exist.

    ``trees`` is keyed by the names from :func:`list_repositories_with_paths`. It has the repositories whose
    files ecos may and can list.
    """
    checker = _PathChecker(trees, mark, set(_find_paths_marked_new(split_draft)), [])
    issues = tuple(map(checker.mark_missing_paths, split_draft.issues))
    left_out = tuple(map(checker.keep_existing_files, split_draft.left_out))
    checked = replace(split_draft, issues=issues, left_out=left_out)
    return CheckedPaths(checked, tuple(checker.remarks))


class _PathChecker(Record):
    """Corrects the paths in the parts of one draft, and collects remarks for the planner."""

    trees: Mapping[str, FileTree]
    mark: str
    announced: set[str]
    """The paths that some issue of the draft marks as new."""
    remarks: list[DraftNote]

    def mark_missing_paths(self, issue: ProposedIssue) -> ProposedIssue:
        """Return ``issue`` with a "new" mark after the first mention of each missing path, and after no
        existing path.
        """
        marked_paths: set[str] = set()

        def correct_mark(match: re.Match[str]) -> str:
            file = _parse_path(match)
            tree = self.trees.get(file["repository"] or issue.repository) if file else None
            if file is None or tree is None or not tree.is_complete:
                return match[0]
            path = file["path"]
            unmarked = match[0].removesuffix(match["mark"] or "")
            if not (match["mark"] or _resembles_path(path, tree)):
                return match[0]
            if _path_exists(path, tree, is_exact=bool(match["mark"])):
                if match["mark"]:
                    advice = f"{path} is marked as new, but exists. Ask only for what it lacks."
                    self.remarks.append(DraftNote(issue.key, advice))
                return unmarked
            if path in marked_paths:
                return match[0]
            marked_paths.add(path)
            if path not in self.announced:
                advice = f"{path} does not exist. Correct the path, or write (new) after it."
                self.remarks.append(DraftNote(issue.key, advice))
            return f"{unmarked} {self.mark}"

        return replace(issue, body=_CODE_OR_PATH.sub(correct_mark, issue.body))

    def keep_existing_files(self, entry: LeftOut) -> LeftOut:
        """Return ``entry`` with only those files that exist as evidence that it is done. Other kinds keep
        no files.
        """
        if entry.verdict is not LeftOutKind.DONE:
            return replace(entry, files=())
        names = entry.files[:MAX_EVIDENCE_FILES]
        files = [
            f"{repository}:{path}"
            for repository, path in map(_split_repository_and_path, names)
            if self._has_file(repository, path)
        ]
        if not files or len(files) < len(names):
            advice = (
                "Done needs the files that show it, each as repository:path, and all must exist. "
                "Name files that you saw, or decide otherwise."
            )
            self.remarks.append(DraftNote(entry.line, advice))
        return replace(entry, files=tuple(dict.fromkeys(name.lstrip(":") for name in files)))

    def _has_file(self, repository: str, path: str) -> bool:
        return repository in self.trees and path in self.trees[repository].sizes


def _split_repository_and_path(name: str) -> tuple[str, str]:
    """Return the repository and the path of ``repository:path``, without a line's number."""
    repository, _, path = re.sub(f"{_LOCATION_SUFFIX}$", "", name.strip("` ")).rpartition(":")
    return repository, path.removeprefix("./")


def _parse_path(match: re.Match[str]) -> re.Match[str] | None:
    """Parse the text of ``match`` into its repository and path, or return None if it cannot be a path."""
    file = _FILE_REFERENCE.fullmatch(match["code"] or match["bare"] or "")
    if file is None or file["path"].startswith("..") or _HOST_NAME.match(file["path"]):
        return None
    return file if "/" in file["path"] or _SOURCE_FILE_EXTENSION.search(file["path"]) else None


def _resembles_path(path: str, tree: FileTree) -> bool:
    """Return whether ``path`` has an extension or begins in an existing folder, unlike ``application/json``."""
    if _EXTENSION.search(path) or path.endswith("/"):
        return True
    return _path_exists(path.partition("/")[0], tree, is_exact=True)


def _path_exists(path: str, tree: FileTree, *, is_exact: bool) -> bool:
    """Return whether a file or folder in ``tree`` has this path. Unless ``is_exact``, its first folders may
    be left out.
    """
    needle = f"/{path.rstrip('/')}/"
    if is_exact:
        return any(f"/{file}/".startswith(needle) for file in tree.sizes)
    return any(needle in f"/{file}/" for file in tree.sizes)


def _find_paths_marked_new(split_draft: SplitDraft) -> Iterator[str]:
    for issue in split_draft.issues:
        for match in _CODE_OR_PATH.finditer(issue.body):
            if match["mark"] and (file := _parse_path(match)):
                yield file["path"]
