"""Finds the folders of a repository that can hold a project of their own, and shows each as if it were the root."""

import posixpath
import re
from collections.abc import Callable

from bot.toolchains.toolchain import ProjectFiles

_MAX_DEPTH = 3
_SAFE_NAME = re.compile(r"[\w@][\w .@+-]*(?<! )")
_FOREIGN_FOLDER = re.compile(
    r"""(?:.*[ _.-])?(?: fixtures? | examples? | samples? | templates? | archived? | backups? | old | legacy )
    | _.* | tests? | specs? | e2e | testdata | test[_-]data | demos? | playgrounds? | bench | benchmarks? | deprecated
    | vendor(?:ed)? | (?:third|3rd)[_-]?party | externals? | deps | node_modules | bower_components | site-packages
    | v?env | build | dist | out | target | generated | te?mp | .*\{\{.*""",
    re.VERBOSE | re.IGNORECASE,
)
DOCUMENT_FOLDERS = ("doc", "docs")


def is_project_folder(folder: str) -> bool:
    """Return whether a manifest in ``folder`` can be the repository's own, and not an example or a copy."""
    names = folder.split("/") if folder else []
    return len(names) <= _MAX_DEPTH and all(
        _SAFE_NAME.fullmatch(name) and not _FOREIGN_FOLDER.fullmatch(name) for name in names
    )


def list_project_folders(files: ProjectFiles, is_marker: Callable[[str], object]) -> list[str]:
    """Return the project folders with a file whose name ``is_marker`` accepts, from the root down."""
    folders = {folder for folder, name in map(posixpath.split, files.paths) if is_marker(name)}
    return sorted(filter(is_project_folder, folders), key=lambda folder: (folder.count("/"), folder))


def is_inside(path: str, folder: str) -> bool:
    """Return whether ``path`` is ``folder`` or lies below it. The root's path is empty."""
    return not folder or f"{path}/".startswith(f"{folder}/")


def enter_folder(files: ProjectFiles, folder: str) -> ProjectFiles:
    """Return the files below ``folder``, with their paths from there."""
    if not folder:
        return files
    prefix = f"{folder}/"
    paths = {path.removeprefix(prefix) for path in files.paths if path.startswith(prefix)}
    return ProjectFiles(
        names={path.partition("/")[0] for path in paths},
        texts={path.removeprefix(prefix): text for path, text in files.texts.items() if path.startswith(prefix)},
        submodules={
            path.removeprefix(prefix): commit for path, commit in files.submodules.items() if path.startswith(prefix)
        },
        paths=paths,
    )


def list_parents(path: str) -> list[str]:
    """List the folders above ``path``, from the nearest to the root, whose path is empty."""
    parents = []
    while path:
        path = path.rpartition("/")[0]
        parents.append(path)
    return parents
