"""Reads what the rules of the fence must know about files. What cannot be read counts as absent."""

import os
import posixpath
from collections.abc import Mapping
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Literal, Protocol

FileKind = Literal["folder", "link", "file"]
_MAX_LINKS = 40
"""Linux gives up after as many."""


class Disk(Protocol):
    """The files of a machine. Only ``read_start`` and ``is_program`` follow a link at the end of their path."""

    def find_kind(self, path: str) -> FileKind | None: ...

    def list_folder(self, path: str) -> Mapping[str, FileKind]: ...

    def read_link(self, path: str) -> str: ...

    def read_start(self, path: str, size: int) -> str: ...

    def is_program(self, path: str) -> bool: ...


class LocalDisk:
    """The files of this machine. It remembers their kinds, so use it for one start only."""

    def __init__(self) -> None:
        self._kinds: dict[str, FileKind | None] = {}

    def find_kind(self, path: str) -> FileKind | None:
        if path not in self._kinds:
            self._kinds[path] = _read_kind(path)
        return self._kinds[path]

    def list_folder(self, path: str) -> Mapping[str, FileKind]:
        try:
            with os.scandir(path) as entries:
                return {
                    row.name: "link" if row.is_symlink() else "folder" if row.is_dir() else "file" for row in entries
                }
        except OSError:
            return {}

    def read_link(self, path: str) -> str:
        try:
            return os.readlink(path)  # noqa: PTH115 the target must stay as it is written
        except OSError:
            return ""

    def read_start(self, path: str, size: int) -> str:
        if not os.path.isfile(path):  # noqa: PTH113 Opening a pipe would wait for its writer.
            return ""
        try:
            with Path(path).open("rb") as file:
                return file.read(size).decode(errors="replace")
        except OSError:
            return ""

    def is_program(self, path: str) -> bool:
        return os.path.isfile(path) and os.access(path, os.X_OK)  # noqa: PTH113


def _read_kind(path: str) -> FileKind | None:
    if not os.path.lexists(path):
        return None
    # Unlike those of Path, these functions raise no error for a file that cannot be read.
    return "link" if os.path.islink(path) else "folder" if os.path.isdir(path) else "file"  # noqa: PTH112, PTH114


@dataclass(frozen=True, slots=True)
class Route:
    """The way from a path to its file."""

    end: str
    """The path without any link. It need not exist."""
    links: Mapping[str, str]
    """The target of each symbolic link on the way, by the link's own path."""

    @property
    def stops(self) -> tuple[str, ...]:
        return (*self.links, self.end)


def trace_path(path: str, disk: Disk) -> Route:
    """Follow all symbolic links in the absolute ``path``. A circle ends at one of its links."""
    links: dict[str, str] = {}
    remaining_names = path.split("/")
    current = "/"
    link_count = 0
    while remaining_names:
        current = posixpath.normpath(posixpath.join(current, remaining_names.pop(0)))
        if disk.find_kind(current) == "link" and link_count < _MAX_LINKS:
            link_count += 1
            target = links[current] = disk.read_link(current)
            remaining_names[:0] = target.split("/")
            current = "/" if target.startswith("/") else posixpath.dirname(current)
    return Route(current, links)


def expand_pattern(folder: str, pattern: str, disk: Disk) -> list[str]:
    """List the paths in ``folder`` that match ``pattern``, in which ``*`` also matches hidden names."""
    paths = [folder]
    for part in filter(None, pattern.split("/")):
        if "*" in part:
            names = ((path, name) for path in paths for name in sorted(disk.list_folder(path)))
            paths = [posixpath.join(path, name) for path, name in names if fnmatchcase(name, part)]
        else:
            paths = [child for path in paths if disk.find_kind(child := posixpath.join(path, part))]
    return paths


def list_ancestors(path: str) -> list[str]:
    """List ``path`` and each folder above it, the nearest first."""
    parent = posixpath.dirname(path)
    return [path] if parent == path else [path, *list_ancestors(parent)]


def is_within(path: str, *folders: str) -> bool:
    """Return whether ``path`` is one of ``folders``, or lies in one."""
    return any(path == folder or path.startswith(folder.rstrip("/") + "/") for folder in folders)
