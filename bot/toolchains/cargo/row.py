"""The row of cargo."""

import json
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial

from bot.toolchains.cargo.link_sources import refuse_lost_sources
from bot.toolchains.cargo.lock import (
    LOCK_FILE,
    changes_only_entries,
    describe_source,
    list_entries,
    list_locked_packages,
)
from bot.toolchains.cargo.manifest import MANIFEST, list_declarations, moves_only_in_manifest
from bot.toolchains.cargo.moves import GIT_VARIABLES, prepare_crate_moves
from bot.toolchains.cargo.pins import ROW_NAME, find_declared_pins, find_locked_pins
from bot.toolchains.cargo.suite import RUST_SUITE
from bot.toolchains.cargo.workspace import list_declared, list_member_folders, map_crates
from bot.toolchains.changed_files import accepts_each_change
from bot.toolchains.checks import Check, CheckKind, Proposal
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import (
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
from bot.toolchains.unchecked import as_table, get_text, parse_toml


class Cargo(Toolchain):
    """cargo, with or without a lock file."""

    name = ROW_NAME
    suite = RUST_SUITE
    manifests = (MANIFEST, LOCK_FILE, ".cargo/config.toml", ".cargo/config")
    lock_files = (LOCK_FILE,)

    def is_used(self, files: ProjectFiles) -> bool:
        return MANIFEST in files.texts

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        if not has_program("cargo"):
            return None
        manifest = parse_toml(files.texts[MANIFEST])
        setup: tuple[Command, ...] = ()
        if LOCK_FILE in files.texts:
            setup = (("cargo", "fetch", *(["--locked"] if _is_lock_current(files) else [])),)
        # In a workspace whose root is a package too, cargo would take only that one.
        scope = ("--workspace",) if {"workspace", "package"} <= manifest.keys() else ()
        tests = Check(CheckKind.TESTS, ("cargo", "test", *scope), is_default=True)
        members = list_member_folders(files) if "workspace" in manifest else []
        return Proposal(setup=setup, checks=(tests,), members=tuple(members))

    def is_install_command(self, command: Command) -> bool:
        return command[:2] == ("cargo", "fetch")

    def find_pins(self, files: ProjectFiles, library: Library) -> list[Pin]:
        if LOCK_FILE in files.texts:
            return find_locked_pins(files.texts[LOCK_FILE], library)
        return find_declared_pins((declaration for _, declaration in list_declared(files)), library)

    def find_required_pins(self, files: ProjectFiles, folder: str, library: Library) -> list[Pin]:
        crates = (crate for crate in map_crates(files).values() if crate.folder == folder)
        return find_declared_pins((dependency for crate in crates for dependency in crate.dependencies), library)

    def prepare_link(self, request: LinkRequest) -> Link:
        for unmerged_library in request.unmerged_libraries:
            if refusal := refuse_lost_sources(request, unmerged_library):
                return Link(commands=(refusal,), may_lose_sources=True)
        # Unlike `[patch]`, this override leaves the lock file alone, and accepts any version.
        # cargo warns if the library's dependencies have changed, but it fetches them.
        folders = json.dumps(sorted({unmerged_library.folder.name for unmerged_library in request.unmerged_libraries}))
        return Link(files={"../.cargo/config.toml": f"paths = {folders}\n"})

    def prepare_moves(self, request: MoveRequest) -> PinMove:
        return prepare_crate_moves(request)

    def list_packages(self, path: str, text: str) -> set[ResolvedPackage]:
        if path.endswith(LOCK_FILE):
            return list_locked_packages(text)
        return {
            ResolvedPackage(declaration.crate, declaration.ref, describe_source(address))
            for declaration in list_declarations(parse_toml(text))
            if (address := get_text(declaration.settings, "git"))
        }

    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        return accepts_each_change(before, after, partial(_moves_only_in_file, packages))

    def build_git_variables(self, private_addresses: Sequence[str]) -> Mapping[str, str]:
        return GIT_VARIABLES if private_addresses else {}


def _moves_only_in_file(crates: Collection[str], path: str, before: str, after: str) -> bool:
    if path == LOCK_FILE:
        return changes_only_entries(before, after)
    return f"/{path}".endswith(f"/{MANIFEST}") and moves_only_in_manifest(before, after, crates)


def _is_lock_current(files: ProjectFiles) -> bool:
    """Return whether the lock file has each crate that is declared, and each of the project's own in its version."""
    locked = {(entry.name, entry.version) for entry in list_entries(files.texts[LOCK_FILE])}
    paths = (MANIFEST, *(f"{member}/{MANIFEST}" for member in list_member_folders(files)))
    own = [as_table(parse_toml(files.texts[path]), "package") for path in paths]
    versions = {(get_text(package, "name"), version) for package in own if (version := get_text(package, "version"))}
    declared = {declaration.crate for _, declaration in list_declared(files)}
    return versions <= locked and declared <= {name for name, _ in locked}
