"""The row of Go's modules."""

import json
import re
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from pathlib import PurePath

from bot.toolchains.changed_files import accepts_each_change
from bot.toolchains.checks import Check, CheckKind, Proposal
from bot.toolchains.git_addresses import is_commit_id
from bot.toolchains.go.module_file import (
    ModuleFile,
    Replacement,
    keeps_checksums,
    moves_only_in_module,
    parse_module_file,
    read_go_version,
)
from bot.toolchains.go.suite import GO_SUITE
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import (
    LINKS_FOLDER,
    Library,
    Link,
    LinkRequest,
    Pin,
    PinMove,
    ProjectFiles,
    Toolchain,
)
from bot.toolchains.workspaces import list_members
from bot.vocabulary import PinKind

_MANIFEST = "go.mod"
_WORKSPACE_FILE = "go.work"
_CHECKSUM_FILES = ("go.sum", "go.work.sum")
_MODULE_PATTERN = re.compile(r"[a-z0-9][\w.~-]*(?:/[\w.~-]+)*", re.ASCII)
_PSEUDO_VERSION_PATTERN = re.compile(r"[.-]\d{14}-([0-9a-f]{12})$")
_FIRST_GO_WITH_WORKSPACES = "1.18"


class Go(Toolchain):
    """Go's modules. A tagged version pins a release, and a pseudo-version a commit."""

    name = "go"
    suite = GO_SUITE
    manifests = (_MANIFEST, _WORKSPACE_FILE, *_CHECKSUM_FILES)
    lock_files = _CHECKSUM_FILES

    def is_used(self, files: ProjectFiles) -> bool:
        return _MANIFEST in files.texts or _WORKSPACE_FILE in files.texts

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        patterns = [f"{folder}/..." for folder in _read_modules(files)]
        if not (has_program("go") and patterns):
            return None
        setup = () if "vendor" in files.names else (("go", "mod", "download"),)
        checks = [
            Check(CheckKind.TESTS, ("go", "test", *patterns), is_default=True),
            Check(CheckKind.LINT, ("go", "vet", *patterns), is_default=True),
        ]
        if any(name.startswith(".golangci.") for name in files.names) and has_program("golangci-lint"):
            checks.append(Check(CheckKind.LINT, ("golangci-lint", "run", *patterns), is_default=True))
        members = tuple(folder.removeprefix("./") for folder in _read_modules(files) if folder != ".")
        return Proposal(setup=setup, checks=tuple(checks), members=members)

    def is_install_command(self, command: Command) -> bool:
        return command[:3] == ("go", "mod", "download")

    def find_pin(self, files: ProjectFiles, library: Library) -> Pin | None:
        library_module = _read_file(library.files, _MANIFEST).get_value("module")
        modules = _read_modules(files).values()
        own_modules = {file.get_value("module") for file in modules}
        for file in modules:
            for module, required in file.versions.items():
                source = module
                version = required
                if replacement := _find_replacement((_read_file(files, _WORKSPACE_FILE), file), module, required):
                    source = replacement.target
                    version = replacement.target_version
                # A fork keeps the name of its original, and is known by its address.
                is_fork = module == library_module and f"/{library.repository}/".lower() in f"{source}/".lower()
                is_library = source == library_module or is_fork
                is_usable = _MODULE_PATTERN.fullmatch(module) and _MODULE_PATTERN.fullmatch(source)
                if is_library and is_usable and version and module not in own_modules:
                    return _build_pin(module, version.removesuffix("+incompatible"))
        return None

    def plan_link(self, request: LinkRequest) -> Link:
        modules = _read_modules(request.files)
        workspace = _read_file(request.files, _WORKSPACE_FILE)
        # The settings of a module count for nothing in a workspace, so this one repeats them.
        settings = workspace if workspace.others else modules.get(".", workspace)
        libraries = [_read_file(stand_in.library.files, _MANIFEST) for stand_in in request.stand_ins]
        versions = [file.get_value("go") for file in (workspace, *modules.values(), *libraries)]
        lines = [f"go {max(_FIRST_GO_WITH_WORKSPACES, *versions, key=read_go_version)}"]
        for verb in ("toolchain", "godebug"):
            lines += (f"{verb} {value}" for value in settings.list_values(verb))
        lines += (f"use {_quote(request.tree / folder)}" for folder in modules)
        linked = {stand_in.pin.package: stand_in.folder for stand_in in request.stand_ins}
        lines += (f"replace {module} => {_quote(folder)}" for module, folder in linked.items())
        for entry in workspace.replacements:
            if entry.module not in linked:
                target = entry.target if entry.target_version else _quote(request.tree / entry.target)
                lines.append(f"replace {entry.module} {entry.version} => {target} {entry.target_version}")
        path = f"{LINKS_FOLDER}/go/{_WORKSPACE_FILE}"
        return Link(files={path: "\n".join(lines) + "\n"}, variables={"GOWORK": str(request.tree / path)})

    def plan_move(self, files: ProjectFiles, pin: Pin, target: str) -> PinMove:
        version = target if is_commit_id(target) else f"v{target}"
        commands: list[Command] = []
        for folder, file in _read_modules(files).items():
            if pin.package not in file.versions:
                continue
            go = ("go",) if folder == "." else ("go", "-C", folder)
            entry = _find_replacement((file,), pin.package, file.versions[pin.package])
            if entry is None:
                commands.append((*go, "get", f"{pin.package}@{version}"))
            else:
                replaced = f"{entry.module}@{entry.version}".removesuffix("@")
                commands.append((*go, "mod", "edit", f"-replace={replaced}={entry.target}@{version}"))
            # This adds what the library's other packages import, which `go get` leaves out.
            commands.append((*go, "mod", "tidy"))
        if "vendor" in files.names:
            commands.append(("go", "work" if _WORKSPACE_FILE in files.texts else "mod", "vendor"))
        return PinMove(commands=tuple(commands))

    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        return accepts_each_change(before, after, partial(_moves_only_in_file, packages))

    def build_git_variables(self, private_addresses: Sequence[str]) -> Mapping[str, str]:
        return {"GOPRIVATE": ",".join(private_addresses)} if private_addresses else {}


def _moves_only_in_file(packages: Collection[str], path: str, before: str, after: str) -> bool:
    name = path.rpartition("/")[2]
    if name in _CHECKSUM_FILES:
        return keeps_checksums(before, after)
    return name == _MANIFEST and moves_only_in_module(before, after, packages)


def _read_file(files: ProjectFiles, path: str) -> ModuleFile:
    return parse_module_file(files.texts.get(path, ""))


def _read_modules(files: ProjectFiles) -> dict[str, ModuleFile]:
    """Return the ``go.mod`` of each module of the project, by its folder, such as ``.`` or ``./tools``."""
    used = _read_file(files, _WORKSPACE_FILE).list_values("use") or ["."]
    has_root = _MANIFEST in files.texts and ("." in used or "./" in used)
    root = {".": _read_file(files, _MANIFEST)} if has_root else {}
    members = list_members(files, _MANIFEST, used)
    return root | {f"./{member}": _read_file(files, f"{member}/{_MANIFEST}") for member in members}


def _find_replacement(files: Sequence[ModuleFile], module: str, version: str) -> Replacement | None:
    """Return what replaces this version of ``module`` in the first of ``files`` that replaces it."""
    entries = (
        entry
        for file in files
        for replaced in (version, "")
        for entry in file.replacements
        if (entry.module, entry.version) == (module, replaced)
    )
    return next(entries, None)


def _build_pin(module: str, version: str) -> Pin:
    if pseudo_version := _PSEUDO_VERSION_PATTERN.search(version):
        return Pin(Go.name, module, PinKind.COMMIT, pseudo_version[1])
    return Pin(Go.name, module, PinKind.RELEASE, version.removeprefix("v"))


def _quote(folder: PurePath) -> str:
    return json.dumps(folder.as_posix(), ensure_ascii=False)
