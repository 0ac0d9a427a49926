"""Prepares what the moves of npm and pnpm share. The script ``move.cjs`` writes the files between their commands."""

import json
import posixpath
from collections.abc import Iterable, Mapping
from copy import replace

from msgspec import Struct, field

from bot.basics.vocabulary import PinKind
from bot.toolchains.node.downloads import format_specifier
from bot.toolchains.node.link import is_other_series
from bot.toolchains.node.package_json import MANIFEST, SECTIONS, format_json, parse_json, read_manifest
from bot.toolchains.node.pins import is_address_of
from bot.toolchains.node.shipped_scripts import read_shipped_script
from bot.toolchains.node.specifiers import (
    VERSION_PATTERN,
    is_above_range,
    is_range,
    move_specifier,
    read_lower_bound,
)
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import (
    MOVE_FOLDER,
    MoveRequest,
    MoveTarget,
    PinMove,
    ProjectFiles,
    ResolvedPackage,
    locate_build,
)
from bot.toolchains.unchecked import Table, as_table, get_text

_FOLDER = f"{MOVE_FOLDER}/node"
_SCRIPT = f"{_FOLDER}/move.cjs"

Targets = Mapping[str, MoveTarget]
"""The targets of a move, by their package."""


class MoveSteps(Struct):
    """The commands of a move so far, and the files that they read."""

    name: str = "step"
    commands: list[Command] = field(default_factory=list)
    files: dict[str, str] = field(default_factory=dict)

    def add_command(self, *words: str) -> None:
        self.commands.append(words)

    def add_script(self, action: str, values: Mapping[str, object]) -> None:
        """Let ``move.cjs`` do ``action`` for each of ``values``, if there are any."""
        if values:
            path = f"{_FOLDER}/{self.name}-{len(self.commands)}.json"
            self.files.update(read_shipped_script(_SCRIPT))
            self.files[path] = json.dumps(values)
            self.add_command("node", _SCRIPT, action, path)

    def add_builds(self, targets: Targets, folder: str = _FOLDER) -> None:
        """Put each local build where ``format_build_specifier`` expects it."""
        builds = {
            _locate_archive(name, folder): {"folder": locate_build(name), "version": choose_version(target)}
            for name, target in targets.items()
            if not target.target
        }
        self.add_script("copy-build", builds)

    def build_move(self, edits: Mapping[str, str]) -> PinMove:
        return PinMove(edits=edits, commands=tuple(self.commands), files=self.files)


def _locate_archive(package: str, folder: str = _FOLDER) -> str:
    return f"{folder}/{posixpath.basename(locate_build(package))}.tgz"


def format_build_specifier(package: str, folder: str = _FOLDER) -> str:
    return f"file:{_locate_archive(package, folder)}"


def read_own_manifest(target: MoveTarget) -> Table:
    return read_manifest(target.library.files, posixpath.join(target.pin.folder, MANIFEST))


def _read_own_version(target: MoveTarget) -> str:
    return get_text(read_own_manifest(target), "version")


def choose_version(target: MoveTarget) -> str:
    """Return the version or commit to move to. A local build has its own version, but at least the pinned one."""
    versions = filter(VERSION_PATTERN.fullmatch, (_read_own_version(target), target.pin.current, "0.0.0"))
    return target.target or max(versions, key=read_lower_bound)


def map_versions(targets: Targets) -> dict[str, str]:
    """Map each package from a registry to the version of its release or its local build."""
    return {name: choose_version(target) for name, target in targets.items() if target.pin.kind is PinKind.RELEASE}


def move_to_target(targets: Targets, name: str, specifier: str) -> str:
    """Return what a move makes of the specifier of the dependency ``name``."""
    target = targets.get(name)
    if target is None or target.follows_branch:
        return specifier
    if target.pin.kind is PinKind.COMMIT and not is_address_of(specifier, target.library):
        return specifier
    version = choose_version(target)
    # The project's own users may give another version to a build that has none of its own.
    return move_specifier(specifier, version) if target.target or version == _read_own_version(target) else specifier


def describe_conflict(targets: Targets, declared: Iterable[tuple[str, str]]) -> str:
    """Return which of the ``declared`` ranges excludes a target, or "" if none does."""
    versions = map_versions(targets)
    for name, specifier in declared:
        if not VERSION_PATTERN.fullmatch(version := versions.get(name, "")) or not is_range(specifier):
            continue
        if not targets[name].target and version == targets[name].pin.current:
            version = _raise_patch(version)
        if is_above_range(version, move_specifier(specifier, version)):
            return f'The range "{specifier}" of {name} excludes its version {version}. Raise that upper bound.'
    return ""


def _raise_patch(version: str) -> str:
    *others, last = read_lower_bound(version) or (0,)
    return ".".join(map(str, (*others, last + 1)))


def apply_edits(files: ProjectFiles, edits: Mapping[str, str]) -> ProjectFiles:
    return replace(files, texts={**files.texts, **edits})


def require_exactly(text: str, specifiers: Mapping[str, str]) -> str:
    """Return the text of a manifest that installs exactly these packages, whether it has named them or not."""
    manifest = dict(parse_json(text))
    for name, specifier in specifiers.items():
        sections = [
            section for section in SECTIONS if section != "peerDependencies" and name in as_table(manifest, section)
        ]
        for section in sections or ["dependencies"]:
            manifest[section] = {**as_table(manifest, section), name: specifier}
    return format_json(manifest, like=text)


def is_replaced(targets: Targets, package: ResolvedPackage) -> bool:
    """Return whether the locked ``package`` is an earlier version, commit or build of one of ``targets``."""
    target = targets.get(package.name)
    if target is None:
        return False
    specifier = format_specifier(package)
    if target.pin.kind is PinKind.COMMIT:
        return is_address_of(specifier, target.library)
    is_in_series = is_range(specifier) and not is_other_series(specifier, choose_version(target))
    return is_in_series or package.source.endswith(format_build_specifier(package.name))


def choose_lock(request: MoveRequest, path: str, targets: Targets) -> str:
    """Return the text of the lock file to start from: the tried one, unless it has a build of a pin that stays."""
    tried = request.tried_locks.get(path, "")
    replaced_count = sum(tried.count(_locate_archive(name)) for name in targets)
    return tried if tried and tried.count(_FOLDER) == replaced_count else request.files.texts[path]
