"""Prepares how npm moves pins."""

from functools import partial

from bot.toolchains.node.moves import (
    MoveSteps,
    Targets,
    apply_edits,
    choose_lock,
    format_build_specifier,
    is_replaced,
    map_versions,
    move_to_target,
    require_exactly,
)
from bot.toolchains.node.npm_lock import find_lock_file, get_specifier, identify_entry, omit_entries, read_entries
from bot.toolchains.node.package_json import (
    MANIFEST,
    format_json,
    parse_json,
    read_workspace_members,
    rewrite_manifests,
)
from bot.toolchains.node.specifiers import is_range, is_tag
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import MoveRequest, PinMove
from bot.toolchains.unchecked import Table

_OPTIONS = ("--ignore-scripts", "--prefer-online", "--no-audit", "--no-fund")


def prepare_npm_move(request: MoveRequest, targets: Targets, setup_options: Command) -> PinMove:
    members = read_workspace_members(request.files)
    edits = rewrite_manifests(request.files, members, partial(move_to_target, targets))
    files = apply_edits(request.files, edits)
    versions = map_versions(targets)
    builds = {name: format_build_specifier(name) for name in versions if not targets[name].target}
    # No local build satisfies a tag such as `latest`.
    untagged = rewrite_manifests(
        files, members, lambda name, text: versions[name] if name in builds and is_tag(text) else text
    )
    manifest = untagged.get(MANIFEST, files.texts.get(MANIFEST, ""))
    install = ("npm", "install", *_OPTIONS, *setup_options)
    steps = MoveSteps()
    steps.add_builds(targets)
    steps.add_script("write", untagged)

    path = find_lock_file(files)
    if path is None:
        if builds:
            steps.add_script("write", {MANIFEST: require_exactly(manifest, builds)})
        if edits or builds:
            steps.add_command(*install, "--no-package-lock", "--dry-run")
        return steps.build_move(edits)

    update_lock = (*install, "--package-lock-only", *_list_format_options(parse_json(files.texts[path])))
    steps.add_script("write", {path: _unlock_targets(choose_lock(request, path, targets), targets)})
    if versions:
        # npm locks a version that is not the newest only if the manifest names it. The second run keeps that version,
        # and gives the lock file the manifest's own ranges.
        steps.add_script("write", {MANIFEST: require_exactly(manifest, versions | builds)})
        steps.add_command(*update_lock)
        steps.add_script("write", {MANIFEST: manifest})
    steps.add_command(*update_lock)
    expected = {name: {"file": path, "version": versions[name], "build": builds.get(name)} for name in versions}
    steps.add_script("confirm-npm", expected)
    if releases := [f"{name}@{version}" for name, version in versions.items() if name not in builds]:
        # Without `resolved`, `npm ci` reads a short list of versions, which is cached apart.
        steps.add_command("npm", "cache", "add", "--prefer-online", *releases, *setup_options)
    return steps.build_move(edits)


def _unlock_targets(text: str, targets: Targets) -> str:
    """Return a lock file without the targets. npm would overlook a new commit on a host that it does not know."""
    lock = parse_json(text)
    locations = {
        location
        for location, entry in read_entries(lock).items()
        if not entry.get("inBundle") and is_replaced(targets, identify_entry(location, entry))
    }
    return format_json(omit_entries(lock, locations), like=text) if locations else text


def _list_format_options(lock: Table) -> list[str]:
    """Return the options that keep the format of the lock file, whatever the user has configured."""
    names_registry = any(
        "resolved" in entry and is_range(get_specifier(location, entry))
        for location, entry in read_entries(lock).items()
    )
    options = ["--package-lock", f"--omit-lockfile-registry-resolved={str(not names_registry).lower()}"]
    if lock.get("lockfileVersion") == 1:
        options.append("--lockfile-version=1")
    return options
