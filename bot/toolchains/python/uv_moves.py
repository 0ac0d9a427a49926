"""Prepares the move of pins in a project with a ``uv.lock``."""

import json
import posixpath
from collections.abc import Collection, Iterable, Mapping, Sequence
from copy import replace

from bot.toolchains.project_command import Command
from bot.toolchains.python.exports import list_exports
from bot.toolchains.python.moves import (
    BUILDS_PLACEHOLDER,
    UV_PYTHON,
    add_builds,
    add_export,
    add_script,
    list_resolver_options,
    list_upgrade_options,
    prepare_edits,
)
from bot.toolchains.python.requirements import normalize_name, parse_version
from bot.toolchains.python.uv_lock import LockedPackage, read_locked_packages
from bot.toolchains.toml_writing import format_toml
from bot.toolchains.toolchain import MOVE_FOLDER, MoveRequest, PinMove, ProjectFiles
from bot.toolchains.unchecked import as_list, as_table, parse_toml

_MIRROR_SPEC = f"{MOVE_FOLDER}/python-registries.json"


def select_workspace_manifests(files: ProjectFiles, packages: Iterable[LockedPackage]) -> dict[str, str]:
    """Return the manifests of the project and of its members, by their paths."""
    folders = {".", *(package.source for package in packages if package.is_own)}
    paths = sorted(posixpath.normpath(f"{folder}/pyproject.toml") for folder in folders)
    return {path: files.texts[path] for path in paths if path in files.texts}


def prepare_uv_moves(request: MoveRequest, install_commands: Iterable[Command]) -> PinMove:
    locked = read_locked_packages(request.files.texts.get("uv.lock", ""))
    manifests = select_workspace_manifests(request.files, locked)
    move = prepare_edits(manifests, request.targets)
    targets = [target for target in request.targets if target.pin.package not in move.refusals]
    if move.conflict or not targets:
        return move
    if built := [target.pin.package for target in targets if not target.target]:
        redirected = _redirect_to_builds({**manifests, **move.edits}, built)
        move = add_builds(move, targets, request.tree, UV_PYTHON, redirected)
    lock = ("uv", "lock", "--refresh", *list_resolver_options(install_commands), *list_upgrade_options(targets))
    if tried := request.tried_locks.get("uv.lock"):
        moving = {target.pin.package for target in targets}
        others = [package for package in locked if package.name not in moving]
        move = replace(move, edits={**move.edits, "uv.lock": _restore_kept_commits(tried, others)})
        lock += _constrain_kept_releases(tried, others)
    move = replace(move, commands=(*move.commands, lock))
    if registries := {item.source for item in locked if item.source_kind == "registry" and "://" in item.source}:
        spec = {
            "registries": sorted(registries),
            "settings": "".join((*manifests.values(), request.files.texts.get("uv.toml", ""))),
            "lock": move.edits.get("uv.lock", request.files.texts["uv.lock"]),
            "command": [word for word in lock if not word.startswith(("--default-index=", "--index-url=", "-i="))],
        }
        move = add_script(move, UV_PYTHON, ("avoid-mirror", _MIRROR_SPEC, "uv.lock"), {_MIRROR_SPEC: json.dumps(spec)})
    for export in list_exports(request.files.texts, "export"):
        move = add_export(move, export, ("uv", "export", "--frozen"))
    return move


def _redirect_to_builds(manifests: Mapping[str, str], packages: Collection[str]) -> dict[str, str]:
    """Return the manifests that must change so that uv looks for ``packages`` only among the local builds."""
    texts = {}
    for path, text in manifests.items():
        document = parse_toml(text)
        settings = dict(as_table(document, "tool", "uv"))
        declared = as_table(settings, "sources")
        sources = {name: source for name, source in declared.items() if normalize_name(name) not in packages}
        if path == "pyproject.toml":
            constraints = as_list(settings.get("constraint-dependencies"))
            settings["constraint-dependencies"] = [*constraints, BUILDS_PLACEHOLDER]
        if path == "pyproject.toml" or sources != declared:
            tools = {**as_table(document, "tool"), "uv": {**settings, "sources": sources}}
            texts[path] = format_toml({**document, "tool": tools})
    return texts


def _restore_kept_commits(tried: str, others: Sequence[LockedPackage]) -> str:
    """Return the tried lock file, in which each branch that does not move after all has its old commit."""
    old_sources = {package.source.partition("#")[0]: package.source for package in others if package.commit}
    for package in read_locked_packages(tried):
        if old_source := old_sources.get(package.source.partition("#")[0]):
            tried = tried.replace(package.source, old_source)
    return tried


def _constrain_kept_releases(tried: str, others: Sequence[LockedPackage]) -> Command:
    """Return the options that keep the old version of a library that was tried as a build, and of what that dropped."""
    packages = read_locked_packages(tried)
    built = {package.name for package in packages if MOVE_FOLDER in package.source}
    unchanged = {package.name for package in packages} - built
    names = [package.name for package in others]
    if built.isdisjoint(names):
        return ()
    return tuple(
        f"--upgrade-package={package.name}=={version}"
        for package in others
        if package.source_kind == "registry" and package.name not in unchanged and names.count(package.name) == 1
        if (version := parse_version(package.version))
    )
