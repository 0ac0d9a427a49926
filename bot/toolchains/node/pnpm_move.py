"""Plans how pnpm moves pins."""

from collections.abc import Iterable, Mapping
from functools import partial

from bot.toolchains.node.allowed_builds import split_key
from bot.toolchains.node.moves import (
    MoveSteps,
    Targets,
    apply_edits,
    choose_lock,
    format_build_specifier,
    map_versions,
    move_to_target,
    require_exactly,
)
from bot.toolchains.node.package_json import MANIFEST, format_json, read_manifest, read_members, rewrite_manifests
from bot.toolchains.node.pins import is_address_of
from bot.toolchains.node.pnpm_lock import LOCK_FILE
from bot.toolchains.node.pnpm_settings import (
    SETTINGS_FILE,
    add_overrides,
    read_settings,
    resolve_catalogs,
    rewrite_allowed_builds,
    rewrite_catalogs,
)
from bot.toolchains.node.specifiers import convert_archive, force_git, is_range, read_folder, read_ref
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import MoveRequest, PinMove, ProjectFiles
from bot.toolchains.unchecked import as_table
from bot.vocabulary import PinKind

_OPTIONS = ("--lockfile-only", "--ignore-scripts")


def plan_pnpm_move(request: MoveRequest, targets: Targets, setup_options: Command) -> PinMove:
    members = read_members(request.files, read_settings(request.files).get("packages"))
    move = partial(_move_specifier, targets)
    edits = rewrite_manifests(request.files, members, move) | rewrite_catalogs(request.files, move)
    edits |= rewrite_allowed_builds(apply_edits(request.files, edits), partial(_move_allowed_build, targets))
    files = apply_edits(request.files, edits)
    versions = map_versions(targets)
    releases = {name: version for name, version in versions.items() if targets[name].target}
    builds = {name: format_build_specifier(name) for name in versions if name not in releases}
    steps = MoveSteps()
    if builds:
        overridden = _override_with_builds(files, members, {name: versions[name] for name in builds})
        files = apply_edits(files, overridden)
        steps.add_builds(targets)
        steps.add_script("write", overridden)
    if LOCK_FILE not in files.texts:
        return steps.build_move(edits)

    if (lock := choose_lock(request, LOCK_FILE, targets)) != files.texts[LOCK_FILE]:
        steps.add_script("write", {LOCK_FILE: lock})
    options = (*_OPTIONS, *setup_options)
    update_lock = ("pnpm", "install", "--no-frozen-lockfile", *options)
    update = ("pnpm", "update", "--recursive", "--no-save", *options)
    # pnpm takes an exact version only from the manifest. The update lets all other dependents share this version,
    # and moves what follows a branch. The last run gives the lock file the manifest's own ranges.
    manifest = files.texts.get(MANIFEST, "{}")
    if releases:
        steps.add_script("write", {MANIFEST: require_exactly(manifest, releases)})
    if names := [name for name in targets if name not in builds]:
        steps.add_command(*update, *names)
    if releases:
        steps.add_script("write", {MANIFEST: manifest})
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


def _override_with_builds(files: ProjectFiles, members: Iterable[str], versions: Mapping[str, str]) -> dict[str, str]:
    """Return the texts with which pnpm takes a local build for each range that accepts its version."""

    def name_version(name: str, specifier: str) -> str:
        # An override for one version applies neither to a tag nor to a catalog.
        is_built = name in versions and is_range(resolve_catalogs(files, [(name, specifier)])[0][1])
        return versions[name] if is_built else specifier

    def allow_build(key: str) -> str:
        name, _ = split_key(key)
        return f"{name}@{format_build_specifier(name)}" if name in versions else key

    edits = rewrite_manifests(files, members, name_version)
    edits |= rewrite_allowed_builds(apply_edits(files, edits), allow_build)
    edited = apply_edits(files, edits)
    overrides = {f"{name}@{version}": format_build_specifier(name) for name, version in versions.items()}
    manifest = read_manifest(edited)
    # pnpm 9 reads only the manifest's overrides, and pnpm 11 only those of the settings. Neither may hide the other.
    is_in_settings = bool(as_table(read_settings(files), "overrides"))
    if is_in_settings or not (as_table(manifest, "pnpm", "overrides") or as_table(manifest, "resolutions")):
        edits[SETTINGS_FILE] = add_overrides(edited.texts.get(SETTINGS_FILE, ""), overrides)
    if not is_in_settings:
        section = {**as_table(manifest, "pnpm"), "overrides": {**as_table(manifest, "pnpm", "overrides"), **overrides}}
        edits[MANIFEST] = format_json({**manifest, "pnpm": section}, like=files.texts.get(MANIFEST, ""))
    return edits
