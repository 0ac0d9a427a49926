"""The row of Go's modules."""

import json
import posixpath
import re
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from pathlib import PurePath

from bot.basics.vocabulary import PinKind
from bot.toolchains.changed_files import accepts_each_change
from bot.toolchains.checks import Check, CheckKind, Proposal
from bot.toolchains.go.link_sources import refuse_lost_sources
from bot.toolchains.go.module_file import (
    ModuleFile,
    changes_only_versions,
    keeps_checksums,
    list_required_packages,
    read_commit,
    read_go_version,
    shorten_version,
)
from bot.toolchains.go.moves import prepare_module_moves
from bot.toolchains.go.suite import GO_SUITE
from bot.toolchains.go.workspace import (
    CHECKSUM_FILE,
    MANIFEST,
    WORKSPACE_FILE,
    map_offered_modules,
    read_file,
    read_modules,
)
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import (
    LINKS_FOLDER,
    Library,
    Link,
    LinkRequest,
    MoveRequest,
    Pin,
    PinMove,
    ProjectFiles,
    ResolvedPackage,
    Toolchain,
)

_CHECKSUM_FILES = (CHECKSUM_FILE, "go.work.sum")
_MODULE_PATTERN = re.compile(r"[a-z0-9][\w.~-]*(?:/[\w.~-]+)*", re.ASCII)
_FIRST_GO_WITH_WORKSPACES = "1.18"


class Go(Toolchain):
    """Go's modules. A tagged version pins a release, and a pseudo-version a commit."""

    name = "go"
    suite = GO_SUITE
    manifests = (MANIFEST, WORKSPACE_FILE, *_CHECKSUM_FILES)
    lock_files = _CHECKSUM_FILES

    def is_used(self, files: ProjectFiles) -> bool:
        return MANIFEST in files.texts or WORKSPACE_FILE in files.texts

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        patterns = [f"{folder}/..." for folder in read_modules(files)]
        if not (has_program("go") and patterns):
            return None
        setup = () if "vendor" in files.names else (("go", "mod", "download"),)
        tests = Check(CheckKind.TESTS, ("go", "test", *patterns), is_default=True)
        members = tuple(folder.removeprefix("./") for folder in read_modules(files) if folder != ".")
        return Proposal(setup=setup, checks=(tests,), members=members)

    def is_install_command(self, command: Command) -> bool:
        return command[:3] == ("go", "mod", "download")

    def find_pins(self, files: ProjectFiles, library: Library) -> list[Pin]:
        return _find_pins(read_modules(files).values(), read_file(files, WORKSPACE_FILE), library)

    def find_required_pins(self, files: ProjectFiles, folder: str, library: Library) -> list[Pin]:
        # The replacements of a module do not count for its dependents.
        required = ModuleFile(versions=read_file(files, posixpath.join(folder, MANIFEST)).versions)
        return _find_pins([required], ModuleFile(), library)

    def prepare_link(self, request: LinkRequest) -> Link:
        for unmerged_library in request.unmerged_libraries:
            if refusal := refuse_lost_sources(request, unmerged_library):
                return Link(commands=(refusal,), may_lose_sources=True)
        modules = read_modules(request.files)
        workspace = read_file(request.files, WORKSPACE_FILE)
        # The settings of a module count for nothing in a workspace, so this one repeats them.
        settings = workspace if workspace.others else modules.get(".", workspace)
        libraries = [
            read_file(unmerged_library.library.files, posixpath.join(unmerged_library.pin.folder, MANIFEST))
            for unmerged_library in request.unmerged_libraries
        ]
        versions = [file.get_value("go") for file in (workspace, *modules.values(), *libraries)]
        lines = [f"go {max(_FIRST_GO_WITH_WORKSPACES, *versions, key=read_go_version)}"]
        for verb in ("toolchain", "godebug"):
            lines += (f"{verb} {value}" for value in settings.list_values(verb))
        lines += (f"use {_quote(request.tree / folder)}" for folder in modules)
        linked = {
            unmerged_library.pin.package: unmerged_library.folder / unmerged_library.pin.folder
            for unmerged_library in request.unmerged_libraries
        }
        lines += (f"replace {module} => {_quote(folder)}" for module, folder in linked.items())
        for entry in workspace.replacements:
            if entry.module not in linked:
                target = entry.target if entry.target_version else _quote(request.tree / entry.target)
                lines.append(f"replace {entry.module} {entry.version} => {target} {entry.target_version}")
        path = f"{LINKS_FOLDER}/go/{WORKSPACE_FILE}"
        return Link(files={path: "\n".join(lines) + "\n"}, variables={"GOWORK": str(request.tree / path)})

    def prepare_moves(self, request: MoveRequest) -> PinMove:
        return prepare_module_moves(request)

    def list_packages(self, path: str, text: str) -> set[ResolvedPackage]:
        # A file of checksums chooses nothing, and also has versions that are never built.
        return set() if path.endswith(_CHECKSUM_FILES) else list_required_packages(text)

    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        return accepts_each_change(before, after, partial(_moves_only_in_file, packages))

    def build_git_variables(self, private_addresses: Sequence[str]) -> Mapping[str, str]:
        return {"GOPRIVATE": ",".join(private_addresses)} if private_addresses else {}


def _moves_only_in_file(packages: Collection[str], path: str, before: str, after: str) -> bool:
    name = path.rpartition("/")[2]
    if name in _CHECKSUM_FILES:
        return keeps_checksums(before, after)
    return changes_only_versions(before, after, packages)


def _find_pins(modules: Collection[ModuleFile], workspace: ModuleFile, library: Library) -> list[Pin]:
    folders = map_offered_modules(library.files)
    own_modules = {file.get_value("module") for file in modules}
    pins: dict[str, Pin] = {}
    for file in modules:
        for module, required in file.versions.items():
            entry = workspace.find_replacement(module, required)
            source, version = (entry.target, entry.target_version) if entry else file.resolve(module)
            # A fork keeps the name of its original, and is known by its address.
            is_fork = module in folders and f"/{library.repository}/".lower() in f"{source}/".lower()
            folder = folders.get(module if is_fork else source)
            is_usable = _MODULE_PATTERN.fullmatch(module) and _MODULE_PATTERN.fullmatch(source)
            if folder is not None and is_usable and version and module not in own_modules:
                commit = read_commit(version)
                kind = PinKind.COMMIT if commit else PinKind.RELEASE
                pins.setdefault(module, Pin(Go.name, module, kind, shorten_version(version), ref=commit, folder=folder))
    return list(pins.values())


def _quote(folder: PurePath) -> str:
    return json.dumps(folder.as_posix(), ensure_ascii=False)
