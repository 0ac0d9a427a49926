"""Prepares how pnpm moves pins."""

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import partial

from bot.basics.vocabulary import PinKind
from bot.toolchains.node.allowed_builds import split_key
from bot.toolchains.node.downloads import format_specifier
from bot.toolchains.node.link import is_other_series
from bot.toolchains.node.moves import (
    MoveSteps,
    Targets,
    apply_edits,
    choose_lock,
    format_build_specifier,
    is_replaced,
    map_versions,
    move_to_target,
    read_own_manifest,
    require_exactly,
)
from bot.toolchains.node.package_json import (
    MANIFEST,
    list_dependencies,
    read_members,
    rewrite_manifests,
)
from bot.toolchains.node.pins import is_address_of
from bot.toolchains.node.pnpm_lock import LOCK_FILE, list_locked_dependencies, unlock_packages
from bot.toolchains.node.pnpm_settings import (
    SETTINGS_FILE,
    add_overrides,
    adopt_young_releases,
    allow_local_builds,
    read_settings,
    resolve_catalogs,
    rewrite_allowed_builds,
    rewrite_catalogs,
)
from bot.toolchains.node.specifiers import (
    convert_archive,
    force_git,
    is_range,
    parse_git_specifier,
    read_folder,
    read_ref,
)
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import MoveRequest, PinMove, ProjectFiles
from bot.toolchains.unchecked import get_text, parse_yaml

_OPTIONS = ("--lockfile-only", "--ignore-scripts")
_PRUNING_PATTERN = re.compile(r"^ *(?:(?:cleanupUnusedCatalogs|catalogPrune): true|unused: prune)\b", re.MULTILINE)
"""Matches the settings with which pnpm would drop a catalog's entry, while the manifests name a version instead."""


def prepare_pnpm_move(request: MoveRequest, targets: Targets, setup_options: Command) -> PinMove:
    members = read_members(request.files, read_settings(request.files).get("packages"))
    move = partial(_move_specifier, targets)
    edits = rewrite_manifests(request.files, members, move) | rewrite_catalogs(request.files, move)
    edits |= rewrite_allowed_builds(apply_edits(request.files, edits), partial(_move_allowed_build, targets))
    files = apply_edits(request.files, edits)
    versions = map_versions(targets)
    releases = {name: version for name, version in versions.items() if targets[name].target}
    builds = {name: format_build_specifier(name) for name in versions if name not in releases}
    exempted = adopt_young_releases(files, request.tried_locks.get(SETTINGS_FILE, ""))
    files = apply_edits(files, exempted)
    steps = MoveSteps()
    steps.add_script("write", exempted)
    if builds:
        overridden = _override_with_builds(files, members, targets)
        files = apply_edits(files, overridden)
        steps.add_builds(targets)
        steps.add_script("write", overridden)
    if LOCK_FILE not in files.texts:
        return steps.build_move(edits)

    lock = unlock_packages(
        choose_lock(request, LOCK_FILE, targets), files.texts[LOCK_FILE], partial(is_replaced, targets)
    )
    steps.add_script("write", {LOCK_FILE: lock})
    update_lock = ("pnpm", "install", "--no-frozen-lockfile", *_OPTIONS, *setup_options)
    if releases:
        # pnpm takes an exact version only from a manifest. The last run gives the lock file the manifests' ranges.
        exact = _name_versions(files, members, releases)
        exact[MANIFEST] = require_exactly(files.texts.get(MANIFEST, ""), releases)
        steps.add_script("write", exact)
        pruning = _PRUNING_PATTERN.findall(files.texts.get(SETTINGS_FILE, ""))
        # This file cannot be restored as a whole, since pnpm notes a release of the last day there.
        steps.add_script("replace-in-settings", {line: f"#-{line}" for line in pruning})
        steps.add_command(*update_lock)
        # That run has renewed the cached list of versions, but may have used the old list for a dependent's range.
        steps.add_script("write", {LOCK_FILE: lock})
        steps.add_command(*update_lock)
        steps.add_script("replace-in-settings", {f"#-{line}": line for line in pruning})
        steps.add_script("write", {path: files.texts.get(path, "{}") for path in exact})
    steps.add_command(*update_lock)
    expected = {name: {"file": LOCK_FILE, "version": versions[name], "build": builds.get(name)} for name in versions}
    steps.add_script("confirm-pnpm", expected)
    return steps.build_move(edits)


def _move_specifier(targets: Targets, name: str, specifier: str) -> str:
    moved = move_to_target(targets, name, specifier)
    target = targets.get(name)
    return force_git(moved) if target and not target.is_published and is_address_of(moved, target.library) else moved


def _move_allowed_build(targets: Targets, key: str) -> str:
    """Return the key that allows the build scripts of a target, if ``key`` allows those of its old pin."""
    name, version = split_key(key)
    specifier = convert_archive(version)
    for target in targets.values():
        pin = target.pin
        if pin.kind is PinKind.RELEASE:
            if target.target and key == f"{pin.package}@{pin.current}":
                return f"{name}@{target.target}"
        elif is_address_of(specifier, target.library) and read_folder(specifier) == pin.folder:
            moved = version if target.is_published else force_git(specifier)
            if read_ref(specifier) == pin.current:
                return f"{name}@{moved.replace(pin.current, target.target)}"
            if "#" not in specifier:
                return f"{name}@{moved}"
    return key


def _name_versions(files: ProjectFiles, members: Iterable[str], versions: Mapping[str, str]) -> dict[str, str]:
    """Return the manifests with ``versions`` in place of their ranges, also of those from a catalog."""

    def name_version(name: str, specifier: str) -> str:
        is_named = name in versions and is_range(resolve_catalogs(files, [(name, specifier)])[0][1])
        return versions[name] if is_named else specifier

    return rewrite_manifests(files, members, name_version)


def _override_with_builds(files: ProjectFiles, members: Iterable[str], targets: Targets) -> dict[str, str]:
    """Return the texts with which pnpm takes a local build for each range that accepts its version."""
    versions = {name: version for name, version in map_versions(targets).items() if not targets[name].target}
    # An override for one version applies neither to a tag nor to a catalog.
    edits = _name_versions(files, members, versions)
    edits |= allow_local_builds(apply_edits(files, edits), {name: format_build_specifier(name) for name in versions})
    edited = apply_edits(files, edits)
    overrides = {f"{name}@{version}": format_build_specifier(name) for name, version in versions.items()}
    # pnpm 12 cannot look up the range of a package from git, so it wants an override that names this package.
    for dependent, name in _list_git_dependents(files, targets, versions):
        overrides[f"{dependent}>{name}"] = format_build_specifier(name)
    return edits | add_overrides(edited, overrides)


def _list_git_dependents(
    files: ProjectFiles, targets: Targets, versions: Mapping[str, str]
) -> Iterator[tuple[str, str]]:
    """Yield the name of each package from git that is to get one of ``versions``, and the name of that."""
    for row in list_locked_dependencies(parse_yaml(files.texts.get(LOCK_FILE, ""))):
        dependent, address = split_key(row.dependent)
        name = row.package.name
        if name in versions and parse_git_specifier(convert_archive(address)):
            locked = format_specifier(row.package)
            if is_range(locked) and not is_other_series(locked, versions[name]):
                yield dependent, name
    for target in targets.values():
        manifest = read_own_manifest(target) if target.pin.kind is PinKind.COMMIT else {}
        for name, specifier in list_dependencies(manifest):
            if name in versions and is_range(specifier):
                yield get_text(manifest, "name") or target.pin.package, name
