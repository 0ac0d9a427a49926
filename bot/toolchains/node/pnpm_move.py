"""Plans how pnpm moves pins."""

from collections.abc import Iterable, Iterator, Mapping
from functools import partial

from bot.toolchains.git_addresses import is_commit_id
from bot.toolchains.node.allowed_builds import split_key
from bot.toolchains.node.downloads import format_specifier
from bot.toolchains.node.link import is_other_series
from bot.toolchains.node.moves import (
    MoveSteps,
    Targets,
    apply_edits,
    choose_lock,
    format_build_specifier,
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
from bot.toolchains.node.pnpm_lock import LOCK_FILE, list_locked_dependencies, list_locked_packages, restore_entries
from bot.toolchains.node.pnpm_settings import (
    add_overrides,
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
        overridden = _override_with_builds(files, members, targets)
        files = apply_edits(files, overridden)
        steps.add_builds(targets)
        steps.add_script("write", overridden)
    if LOCK_FILE not in files.texts:
        return steps.build_move(edits)

    if (lock := choose_lock(request, LOCK_FILE, targets)) != files.texts[LOCK_FILE]:
        steps.add_script("write", {LOCK_FILE: _restore_old_pins(lock, files.texts[LOCK_FILE], targets)})
    options = (*_OPTIONS, *setup_options)
    update_lock = ("pnpm", "install", "--no-frozen-lockfile", *options)
    update = ("pnpm", "update", "--recursive", "--no-save", *options)
    # pnpm takes an exact version only from the manifest. The update lets all other dependents share this version,
    # and moves what follows a branch. The last run gives the lock file the manifest's own ranges.
    manifest = files.texts.get(MANIFEST, "{}")
    if releases:
        steps.add_script("write", {MANIFEST: require_exactly(manifest, releases)})
        steps.add_command(*update_lock)
    if names := [name for name in targets if name not in builds]:
        steps.add_command(*update, *names)
    if releases:
        steps.add_script("write", {MANIFEST: manifest})
    steps.add_command(*update_lock)
    expected = {name: {"file": LOCK_FILE, "version": versions[name], "build": builds.get(name)} for name in versions}
    steps.add_script("confirm-pnpm", expected)
    return steps.build_move(edits)


def _restore_old_pins(tried: str, old: str, targets: Targets) -> str:
    """Return the ``tried`` lock file with the old pins in place of its builds and commits, which may be gone."""
    old_packages = list_locked_packages(parse_yaml(old))
    old_versions = {(package.name, package.version) for package in old_packages}
    for package in list_locked_packages(parse_yaml(tried)) - old_packages:
        is_scratch = is_commit_id(package.version) or package.version == format_build_specifier(package.name)
        if is_scratch and (target := targets.get(package.name)):
            if (package.name, target.pin.current) in old_versions:
                tried = tried.replace(package.version, target.pin.current)
            elif not is_commit_id(package.version):
                return old
    return restore_entries(tried, old)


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


def _override_with_builds(files: ProjectFiles, members: Iterable[str], targets: Targets) -> dict[str, str]:
    """Return the texts with which pnpm takes a local build for each range that accepts its version."""
    versions = {name: version for name, version in map_versions(targets).items() if not targets[name].target}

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
