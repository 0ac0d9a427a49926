"""Finds the pins that the projects of a repository ask for themselves, and not only through another package."""

import posixpath
import re
from collections.abc import Iterator
from copy import replace
from functools import cache

from bot.basics.record import Record
from bot.basics.vocabulary import PinKind
from bot.toolchains.go.row import Go
from bot.toolchains.go.workspace import MANIFEST, is_module_of, read_file
from bot.toolchains.lock_files import is_lock_file
from bot.toolchains.node.npm import Npm
from bot.toolchains.project_folders import enter_folder, is_project_folder, list_project_folders
from bot.toolchains.python.poetry import find_poetry_pins
from bot.toolchains.python.requirements import is_project_manifest
from bot.toolchains.table import find_pins, is_manifest
from bot.toolchains.toolchain import Library, Pin, ProjectFiles
from bot.toolchains.uses.words import hash_words

_INDIRECT_PATTERN = re.compile(
    r"""^.*//[ ]indirect.*
      | ^\w.* (?:\n[ ]+--hash.*)*
        \s+\#[ ]via \s+ (?:\#[ ]+)? \w[\w.-]* (?:\r?\n[ ]+\#[ ]+\w[\w.-]*)* \r?$ (?!\n[ ]+\#)""",
    re.MULTILINE | re.VERBOSE,
)
"""Matches a requirement that Go or a compiler of Python's requirements has written only for other packages."""
_ARCHIVE_PATTERN = re.compile(
    r"(?P<address>https://github\.com/[\w.-]+/[\w.-]+)/archive/(?:refs/\w+/)?(?P<ref>[\w./-]+)\.(?:zip|tar\.gz)"
)
_PYTHON_LOCKS = ("uv.lock", "poetry.lock", "pdm.lock", "Pipfile.lock")
_NODE_LOCKS = ("pnpm-lock.yaml", "npm-shrinkwrap.json", "package-lock.json", "yarn.lock", "bun.lock", "bun.lockb")
_LOCKS_BY_TOOLCHAIN = {
    "pip": _PYTHON_LOCKS,
    "poetry": _PYTHON_LOCKS,
    "npm": _NODE_LOCKS,
    "pnpm": _NODE_LOCKS,
    "cargo": ("Cargo.lock",),
}
"""The files that may lock what a row has found in a manifest."""


class DirectPin(Record):
    pin: Pin
    folder: str
    """The folder of the project, or of the workspace that locks it."""
    lock_file: str = ""
    """The path of the file that locks it, if any."""


def is_own_manifest(path: str) -> bool:
    """Return whether ``path`` is a manifest or lock file of the repository's projects, and not of an example."""
    is_in_project = is_project_folder(posixpath.dirname(path)) or is_project_manifest(path)
    return is_in_project and (is_manifest(path) or is_lock_file(path))


def find_direct_pins(files: ProjectFiles, library: Library) -> list[DirectPin]:
    """List the direct pins of ``library`` in all folders. If a lock file's text is missing, its pins lack a version."""

    @cache
    def map_locked_pins(lock_file: str) -> dict[str, Pin]:
        project = enter_folder(files, posixpath.dirname(lock_file))
        return {pin.package: pin for pin in find_pins(project, library)}

    found = []
    for folder, pin in _iter_declared_pins(files, library):
        lock_file = _find_lock_file(files, folder, pin)
        lock_folder = posixpath.dirname(lock_file)
        if not lock_file:
            found.append(DirectPin(pin, folder))
        elif lock_file not in files.texts:
            commit = pin.current if pin.kind is PinKind.COMMIT else ""
            found.append(DirectPin(replace(pin, current=commit), lock_folder, lock_file))
        elif (locked := map_locked_pins(lock_file).get(pin.package)) and locked.current:
            found.append(DirectPin(locked, lock_folder, lock_file))
        elif pin.kind is PinKind.COMMIT or not hash_words(pin.package) <= hash_words(files.texts[lock_file]):
            # The lock file is outdated. If it had the name, the package would come from another source.
            found.append(DirectPin(pin, folder))
    return list(dict.fromkeys(found))


def _iter_declared_pins(files: ProjectFiles, library: Library) -> Iterator[tuple[str, Pin]]:
    """Yield each pin that people wrote into a manifest, with the folder of its project."""
    texts = {path: _simplify_manifest(path, text) for path, text in files.texts.items() if not is_lock_file(path)}
    written = replace(files, names={path.partition("/")[0] for path in texts}, texts=texts, paths=texts.keys())
    for folder in dict.fromkeys(("", *list_project_folders(written, is_manifest))):
        project = enter_folder(written, folder)
        # Poetry's table may give a source to a plain requirement. Yarn and Bun have the manifests of npm.
        pins = (
            *find_poetry_pins(project, library),
            *find_pins(project, library),
            *Npm().find_pins(project, library),
            *_iter_modules_by_address(project, library),
        )
        for pin in {pin.package: pin for pin in reversed(pins)}.values():
            yield folder, pin


def _iter_modules_by_address(files: ProjectFiles, library: Library) -> Iterator[Pin]:
    """Yield the pins of Go modules at the library's address, even if its default branch has a later major version."""
    for module in read_file(files, MANIFEST).versions:
        if is_module_of(module, library.repository):
            yield from Go().find_pins(files, replace(library, files=ProjectFiles(texts={MANIFEST: f"module {module}"})))


def _simplify_manifest(path: str, text: str) -> str:
    """Drop indirect requirements. Spell GitHub's archives as git addresses: the rows skip what they cannot move."""
    separator = "#" if path.endswith(".json") else "@"
    return _ARCHIVE_PATTERN.sub(rf"git+\g<address>{separator}\g<ref>", _INDIRECT_PATTERN.sub("", text))


def _find_lock_file(files: ProjectFiles, folder: str, pin: Pin) -> str:
    """Return the path of the lock file in ``folder``, or else in a workspace above it, or "" if there is none."""
    parent = folder
    while True:
        for name in _LOCKS_BY_TOOLCHAIN.get(pin.toolchain, ()):
            path = posixpath.join(parent, name)
            if (path in files.paths or path in files.texts) and (parent == folder or _is_workspace(files, parent)):
                return path
        if not parent:
            return ""
        parent = posixpath.dirname(parent)


def _is_workspace(files: ProjectFiles, folder: str) -> bool:
    manifests = (path for path in files.texts if posixpath.dirname(path) == folder and not is_lock_file(path))
    return any("workspace" in posixpath.basename(path) + files.texts[path] for path in manifests)
