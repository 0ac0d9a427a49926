"""Prepares the move of a project's pins of crates."""

import re
from collections.abc import Iterable, Iterator, Mapping
from copy import replace
from itertools import pairwise
from pathlib import PurePosixPath

from bot.basics.vocabulary import PinKind
from bot.toolchains.cargo.draft import draft_lock
from bot.toolchains.cargo.lock import LOCK_FILE, list_entries
from bot.toolchains.cargo.manifest import MANIFEST, Declaration, add_patch, move_declaration
from bot.toolchains.cargo.versions import exceeds_upper_bound, read_numbers
from bot.toolchains.cargo.workspace import list_declared, map_crates
from bot.toolchains.project_command import Command
from bot.toolchains.tags import VERSION_PATTERN
from bot.toolchains.toolchain import MOVE_FOLDER, MoveRequest, MoveTarget, PinMove, ProjectFiles
from bot.toolchains.unchecked import get_text

GIT_VARIABLES = {"CARGO_NET_GIT_FETCH_WITH_CLI": "true"}
_DEFAULT_REGISTRY = "crates-io"
_DEFAULT_SOURCE = "registry+https://github.com/rust-lang/crates.io-index"
_PATCHED_MANIFEST = f"{MOVE_FOLDER}/patched-cargo.toml"


def prepare_crate_moves(request: MoveRequest) -> PinMove:
    from_registry = [target for target in request.targets if target.pin.kind is PinKind.RELEASE]
    versions = {target.pin.package: _choose_version(target) for target in from_registry}
    known = _list_known_crates(request.files)
    refusals = {}
    for target in from_registry:
        name = target.pin.package
        if conflict := _find_conflict(request.files, target, versions[name]):
            return PinMove(conflict=conflict)
        is_too_low = name in known and read_numbers(versions[name]) < read_numbers(target.pin.current)
        if not target.target and (is_too_low or not versions[name]):
            refusals[name] = (
                f"ecos cannot try {name}, since its {MANIFEST} has no version from {target.pin.current} on. "
                "Raise that version, or move the pin yourself after the release."
            )
    targets = [target for target in request.targets if target.pin.package not in refusals]
    move = _prepare_possible_moves(replace(request, targets=targets), versions) if targets else PinMove()
    return replace(move, refusals=refusals)


def _prepare_possible_moves(request: MoveRequest, versions: Mapping[str, str]) -> PinMove:
    texts = dict(request.files.texts)
    for target in request.targets:
        for path, declaration in _iter_moving_declarations(request.files, target):
            texts[path] = move_declaration(texts[path], declaration, versions.get(target.pin.package, target.target))
    commands: list[Command] = []
    files = {}
    if any(not target.target for target in request.targets):
        files[_PATCHED_MANIFEST] = _patch_local_builds(texts[MANIFEST], request)
        # This copies the file on any system. No variable can give cargo a patch.
        commands.append(("git", "merge-file", MANIFEST, MANIFEST, _PATCHED_MANIFEST))
    from_registry = {target.pin.package: target for target in request.targets if target.pin.package in versions}
    if LOCK_FILE in texts:
        releases = {name: versions[name] for name, target in from_registry.items() if target.target}
        texts[LOCK_FILE], update = draft_lock(request, releases)
        settings = _list_settings(request.setup)
        commands.append((*update, *settings))
        # cargo passes over a release or a patch that does not fit. These commands fail then.
        required = sorted(from_registry.keys() & _list_known_crates(request.files))
        commands += (("cargo", "pkgid", f"{name}@{versions[name]}", *settings) for name in required)
    return PinMove(
        edits={path: text for path, text in texts.items() if text != request.files.texts[path]},
        commands=tuple(commands),
        files=files,
        variables=GIT_VARIABLES if any(target.pin.kind is PinKind.COMMIT for target in request.targets) else {},
    )


def _list_settings(setup: Iterable[Command]) -> Command:
    """Return each ``--config`` of the set-up's cargo commands. It may name a registry, or how to reach one."""
    words = [word for command in setup if command[:1] == ("cargo",) for word in command]
    joined = (f"{word}={following}" if word == "--config" else word for word, following in pairwise((*words, "")))
    return tuple(dict.fromkeys(word for word in joined if word.startswith("--config=")))


def _choose_version(target: MoveTarget) -> str:
    """Return the version of the crate's release or local build."""
    versions = {name: crate.version for name, crate in map_crates(target.library.files).items()}
    own = versions.get(target.pin.package, "")
    # A tag has the version of one crate. The others in its repository may have their own.
    is_declared = not target.target or target.target in versions.values()
    return own if is_declared and re.fullmatch(VERSION_PATTERN, own) else target.target


def _list_known_crates(files: ProjectFiles) -> set[str]:
    locked = {entry.name for entry in list_entries(files.texts.get(LOCK_FILE, ""))}
    return locked | {declaration.crate for _, declaration in list_declared(files)}


def _find_conflict(files: ProjectFiles, target: MoveTarget, version: str) -> str:
    numbers = read_numbers(version)
    if numbers and not target.target and version == target.pin.current:
        numbers = (*numbers[:-1], numbers[-1] + 1)
        version = "its next release"
    for path, declaration in _iter_moving_declarations(files, target):
        if exceeds_upper_bound(numbers, declaration.requirement):
            requirement = f"{declaration.crate} {declaration.requirement}"
            return f"{path} requires {requirement}, which excludes {version}. Raise that upper bound."
    return ""


def _iter_moving_declarations(files: ProjectFiles, target: MoveTarget) -> Iterator[tuple[str, Declaration]]:
    for path, declaration in list_declared(files):
        if target.pin.kind is PinKind.RELEASE:
            is_pin = declaration.is_from_registry
        else:
            is_pin = declaration.is_from_repository(target.library.repository) and not target.follows_branch
        if is_pin and declaration.crate == target.pin.package:
            yield path, declaration


def _patch_local_builds(manifest: str, request: MoveRequest) -> str:
    for target in request.targets:
        if not target.target:
            folder = PurePosixPath("..", target.sibling_name, target.pin.folder)
            manifest = add_patch(manifest, _find_registry(request, target.pin.package), target.pin.package, str(folder))
    return manifest


def _find_registry(request: MoveRequest, crate: str) -> str:
    """Return the name or address of the registry from which the project or its libraries take ``crate``."""
    for files in (request.files, *(target.library.files for target in request.targets)):
        for _, declaration in list_declared(files):
            if declaration.crate == crate and declaration.is_from_registry:
                return get_text(declaration.settings, "registry") or _DEFAULT_REGISTRY
    for entry in list_entries(request.files.texts.get(LOCK_FILE, "")):
        if entry.name == crate and entry.is_from_registry and entry.source != _DEFAULT_SOURCE:
            return entry.source.removeprefix("registry+")
    return _DEFAULT_REGISTRY
