"""Puts local builds into the scratch commit of a library that its dependents take from git.

npm and pnpm install the dependencies of such a library in a clone, where nothing of the user's checkout counts.
The builds are named only in development dependencies and overrides, which do not count for the users.
"""

from collections.abc import Callable, Mapping
from copy import replace

from bot.toolchains.node.link_sources import read_all_members
from bot.toolchains.node.moves import MoveSteps, Targets, apply_edits, format_build_specifier
from bot.toolchains.node.package_json import MANIFEST, format_json, read_manifest
from bot.toolchains.node.pnpm_lock import LOCK_FILE
from bot.toolchains.node.pnpm_settings import SETTINGS_FILE, add_overrides, allow_local_builds
from bot.toolchains.toolchain import MoveRequest, PinMove, ProjectFiles
from bot.toolchains.unchecked import as_table

_FOLDER = ".ecos-builds"
_BUILD_SCRIPTS = {"prepare", "prepack", "prepublish", "publish", "build", "preinstall", "install", "postinstall"}


def is_built_from_git(files: ProjectFiles) -> bool:
    manifests = (read_manifest(files), *read_all_members(files).values())
    return any("workspaces" in each or as_table(each, "scripts").keys() & _BUILD_SCRIPTS for each in manifests)


def prepare_with_committed_builds(
    prepare_move: Callable[[MoveRequest, Targets], PinMove], request: MoveRequest, targets: Targets
) -> PinMove:
    """Return the move of ``prepare_move``, with the local builds among the project's files."""
    edits = prepare_move(request, targets).edits
    files = apply_edits(request.files, edits)
    builds = {name: format_build_specifier(name, _FOLDER) for name, target in targets.items() if not target.target}
    texts = _name_builds(files, builds)
    steps = MoveSteps("committed")
    steps.add_builds(targets, _FOLDER)
    steps.add_script("write", {**texts, f"{_FOLDER}/.gitignore": "!*\n"})
    others = {name: target for name, target in targets.items() if name not in builds}
    rest = prepare_move(replace(request, files=apply_edits(files, texts)), others)
    return PinMove(edits=edits, commands=(*steps.commands, *rest.commands), files={**steps.files, **rest.files})


def _name_builds(files: ProjectFiles, builds: Mapping[str, str]) -> dict[str, str]:
    """Return the texts that name ``builds``. npm prefers a development dependency, and may set up a project of pnpm."""
    manifest = read_manifest(files)
    manifest = {**manifest, "devDependencies": {**as_table(manifest, "devDependencies"), **builds}}
    texts = {MANIFEST: format_json(manifest, like=files.texts.get(MANIFEST, ""))}
    if LOCK_FILE in files.texts or SETTINGS_FILE in files.texts:
        texts |= allow_local_builds(apply_edits(files, texts), builds)
        texts |= add_overrides(apply_edits(files, texts), builds)
    return texts
