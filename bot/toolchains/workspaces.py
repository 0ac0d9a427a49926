"""Finds the members of a workspace, which is a project with several packages."""

import posixpath
import re
from collections.abc import Iterable
from fnmatch import fnmatchcase

from bot.toolchains.suites.change import CommitFiles
from bot.toolchains.toolchain import ProjectFiles

_FOLDER_PATTERN = re.compile(r"[\w@][\w.@-]*(?:/[\w@][\w.@-]*)*", re.ASCII)


def list_members(files: ProjectFiles, manifest: str, patterns: Iterable[object]) -> list[str]:
    """Return the folders with a file ``manifest`` that ``patterns`` name. A pattern with ``!`` excludes folders.

    Each folder is safe to use as an argument of a command.
    """
    included: list[str] = []
    excluded: list[str] = []
    for pattern in map(str, patterns):
        cleaned = pattern.removeprefix("!").removeprefix("./").removesuffix("/")
        (excluded if pattern.startswith("!") else included).append(cleaned)
    suffix = f"/{manifest}"
    folders = (path.removesuffix(suffix) for path in files.texts if path.endswith(suffix))
    return sorted(
        folder
        for folder in folders
        if _FOLDER_PATTERN.fullmatch(folder)
        and _matches_folder(folder, included)
        and not _matches_folder(folder, excluded)
    )


def list_commit_members(files: CommitFiles, folder: str, manifest: str, patterns: Iterable[object]) -> list[str]:
    """Return the members of the workspace in ``folder``, with their paths from the repository's root."""
    prefix = folder and f"{folder}/"
    paths = (path.removeprefix(prefix) for path in files.paths if path.startswith(prefix))
    members = list_members(ProjectFiles(texts=dict.fromkeys(paths, "")), manifest, patterns)
    return [posixpath.join(folder, member) for member in members]


def _matches_folder(folder: str, patterns: Iterable[str]) -> bool:
    return any(
        fnmatchcase(folder, pattern) and ("**" in pattern or folder.count("/") == pattern.count("/"))
        for pattern in patterns
    )
