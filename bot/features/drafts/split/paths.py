"""Compares the paths in a model's proposal with the files of the repositories. Pure.

A wrong path drops no issue. The planner is told, and ecos marks what stays missing as new.
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

from bot.crews.proposal import LeftOut, Proposal, ProposedIssue, Verdict
from bot.crews.split.course import Remark
from bot.github.files.tree import Tree

MOST_FILES = 5
"""That show one line to be done."""

_PATH = r"(?:(?P<repository>[\w./-]+):(?=[^\W\d]|\.))?(?:\./)?(?P<path>[\w.][\w.@+\[\]/-]*)"
_PLACE = r"(?::[0-9][0-9-]*|::[\w:]+|#L[0-9L-]+)?"
_MARK = r"(?P<mark> ?\((?:new|nouveau|nouvelle|à créer)\b[^()\n]{0,20}\))?"
_FILE = re.compile(_PATH + _PLACE)
_PIECE = re.compile(
    r"(?s:(?P<fence>```+|~~~+).*?(?:(?P=fence)|\Z))"
    rf"|(?:`(?P<code>[^`\n]+)`|(?<![^\s(])(?P<bare>[\w.:-]+/[\w./-]*\.\w+)(?![\w/])){_MARK}",
    re.IGNORECASE,
)
"""A block of code, which is skipped; a span of code; or a path in prose."""
_SOURCE = re.compile(
    r"[^/]\.(?:py|[jt]sx?|mjs|go|rs|rb|java|kt|cs|cpp|php|sh|ps1|sql|html|css|vue|md|rst|toml|ya?ml)$"
)
_EXTENSION = re.compile(r"\.[A-Za-z]\w{0,9}$")
_HOST = re.compile(r"[\w.-]+\.(?:com|org|net|io|dev)/")


@dataclass(frozen=True, slots=True)
class CheckedPaths:
    """``proposal`` has only files that exist, and marks each missing path as new. ``remarks`` are for the planner."""

    proposal: Proposal
    remarks: tuple[Remark, ...]


def list_repositories(proposal: Proposal) -> set[str]:
    """Return the names of the repositories in which ``proposal`` names paths. The plan's own is the empty name."""
    names = set()
    for issue in proposal.issues:
        for piece in _PIECE.finditer(issue.body):
            if file := _read_path(piece):
                names.add(file["repository"] or issue.repository)
    for entry in proposal.left_out:
        names.update(_split_file(name)[0] for name in entry.files[:MOST_FILES])
    return names


def check_paths(proposal: Proposal, trees: Mapping[str, Tree], mark: str) -> CheckedPaths:
    """Check the paths. ``trees``: by the names of :func:`list_repositories`, where ecos may and can list the files."""
    checker = _Checker(trees, mark, set(_find_marked_paths(proposal)), [])
    issues = tuple(map(checker.mark_issue, proposal.issues))
    left_out = tuple(map(checker.keep_existing_files, proposal.left_out))
    checked = replace(proposal, issues=issues, left_out=left_out)
    return CheckedPaths(checked, tuple(checker.remarks))


@dataclass(frozen=True, slots=True)
class _Checker:
    """``announced``: the paths that some issue marks as new."""

    trees: Mapping[str, Tree]
    mark: str
    announced: set[str]
    remarks: list[Remark]

    def mark_issue(self, issue: ProposedIssue) -> ProposedIssue:
        """Return the issue with a mark after the first mention of each missing path, and after no other path."""
        marked: set[str] = set()

        def correct(piece: re.Match[str]) -> str:
            file = _read_path(piece)
            tree = self.trees.get(file["repository"] or issue.repository) if file else None
            if file is None or tree is None or not tree.is_complete:
                return piece[0]
            path = file["path"]
            unmarked = piece[0].removesuffix(piece["mark"] or "")
            if not (piece["mark"] or _looks_like_path(path, tree)):
                return piece[0]
            if _exists(path, tree, is_exact=bool(piece["mark"])):
                if piece["mark"]:
                    advice = f"{path} is marked as new, but exists. Ask only for what it lacks."
                    self.remarks.append(Remark(issue.key, advice))
                return unmarked
            if path in marked:
                return piece[0]
            marked.add(path)
            if path not in self.announced:
                advice = f"{path} does not exist. Correct the path, or write (new) after it."
                self.remarks.append(Remark(issue.key, advice))
            return f"{unmarked} {self.mark}"

        return replace(issue, body=_PIECE.sub(correct, issue.body))

    def keep_existing_files(self, entry: LeftOut) -> LeftOut:
        if entry.verdict is not Verdict.DONE:
            return replace(entry, files=())
        names = entry.files[:MOST_FILES]
        files = [
            f"{home}:{path}" for home, path in map(_split_file, names) if self._has(home, path)
        ]
        if not files or len(files) < len(names):
            advice = (
                "Done needs the files that show it, each as repository:path, and all must exist. "
                "Name files that you saw, or decide otherwise."
            )
            self.remarks.append(Remark(entry.line, advice))
        return replace(entry, files=tuple(dict.fromkeys(name.lstrip(":") for name in files)))

    def _has(self, repository: str, path: str) -> bool:
        return repository in self.trees and path in self.trees[repository].sizes


def _split_file(name: str) -> tuple[str, str]:
    """Return the repository and the path of ``repository:path``, without a line's number."""
    repository, _, path = re.sub(f"{_PLACE}$", "", name.strip("` ")).rpartition(":")
    return repository, path.removeprefix("./")


def _read_path(piece: re.Match[str]) -> re.Match[str] | None:
    """Return the parts of ``piece`` if it may be a path."""
    file = _FILE.fullmatch(piece["code"] or piece["bare"] or "")
    if file is None or file["path"].startswith("..") or _HOST.match(file["path"]):
        return None
    return file if "/" in file["path"] or _SOURCE.search(file["path"]) else None


def _looks_like_path(path: str, tree: Tree) -> bool:
    """Tell a path from the likes of ``application/json``: it has an extension, or begins in a folder that exists."""
    if _EXTENSION.search(path) or path.endswith("/"):
        return True
    return _exists(path.partition("/")[0], tree, is_exact=True)


def _exists(path: str, tree: Tree, *, is_exact: bool) -> bool:
    """Tell whether a file or folder has this path. Unless ``is_exact``, its first folders may be left out."""
    wanted = f"/{path.rstrip('/')}/"
    if is_exact:
        return any(f"/{file}/".startswith(wanted) for file in tree.sizes)
    return any(wanted in f"/{file}/" for file in tree.sizes)


def _find_marked_paths(proposal: Proposal) -> Iterator[str]:
    for issue in proposal.issues:
        for piece in _PIECE.finditer(issue.body):
            if piece["mark"] and (file := _read_path(piece)):
                yield file["path"]
