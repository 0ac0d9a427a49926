"""Prepares the move of a project's pins of Go's modules."""

import posixpath
from collections.abc import Iterator, Sequence
from pathlib import PurePosixPath

from bot.toolchains.git_addresses import is_commit_id
from bot.toolchains.go.module_file import ModuleFile
from bot.toolchains.go.workspace import CHECKSUM_FILE, WORKSPACE_FILE, read_file, read_modules
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import MoveRequest, MoveTarget, PinMove


def prepare_module_moves(request: MoveRequest) -> PinMove:
    replaced = {entry.module for entry in read_file(request.files, WORKSPACE_FILE).replacements}
    refusals = {
        module: f"ecos cannot move {module}, since {WORKSPACE_FILE} replaces it. Change its version there."
        for module in replaced & {target.pin.package for target in request.targets}
    }
    targets = [target for target in request.targets if target.pin.package not in refusals]
    modules = {
        folder: file
        for folder, file in read_modules(request.files).items()
        if any(target.pin.package in file.versions for target in targets)
    }
    if not modules:
        return PinMove(refusals=refusals)
    commands = [command for folder, file in modules.items() for command in _iter_commands(folder, file, targets)]
    # This adds what the libraries' other packages import, and drops the checksums of a test install's commits.
    commands += (_build_command(folder, "mod", "tidy") for folder in modules)
    has_workspace = WORKSPACE_FILE in request.files.texts
    if has_workspace:
        commands.append(("go", "work", "use"))  # It raises the workspace's version of Go to that of its modules.
    if "vendor" in request.files.names:
        commands.append(("go", "work" if has_workspace else "mod", "vendor"))
    # Go takes the lowest versions that fit, so only the checksums of a test install need to be kept.
    checksum_paths = {posixpath.normpath(f"{folder}/{CHECKSUM_FILE}") for folder in modules}
    return PinMove(
        edits={path: text for path, text in request.tried_locks.items() if path in checksum_paths},
        commands=tuple(commands),
        refusals=refusals,
    )


def _iter_commands(folder: str, file: ModuleFile, targets: Sequence[MoveTarget]) -> Iterator[Command]:
    """Yield the commands that give the module in ``folder`` all its targets."""
    replacements = []
    queries = []
    for target in targets:
        module = target.pin.package
        entry = file.find_replacement(module, file.versions.get(module, ""))
        version = target.target if is_commit_id(target.target) else f"v{target.target}"
        if entry and not entry.target_version:
            continue
        if not target.target:
            way_up = "../" * (len(PurePosixPath(folder).parts) + 1)
            replacements.append(f"-replace={module}={PurePosixPath(way_up, target.sibling_name, target.pin.folder)}")
        elif entry:
            replaced = f"{module}@{entry.version}".removesuffix("@")
            replacements.append(f"-replace={replaced}={entry.target}@{version}")
        elif module in file.versions or target.pin.is_indirect:
            queries.append(f"{module}@{version}")
    if replacements:
        yield _build_command(folder, "mod", "edit", *replacements)
    if queries:
        yield _build_command(folder, "get", *queries)


def _build_command(folder: str, *arguments: str) -> Command:
    return ("go", *arguments) if folder == "." else ("go", "-C", folder, *arguments)
