"""The row of cargo."""

import json
import re
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial

from bot.toolchains.cargo.lock import draft_entry, is_from_registry, is_from_repository, moves_only_in_lock, read_graph
from bot.toolchains.cargo.manifest import Declaration, list_declarations, move_declaration, moves_only_in_manifest
from bot.toolchains.cargo.suite import RUST_SUITE
from bot.toolchains.changed_files import accepts_each_change
from bot.toolchains.checks import Check, CheckKind, Proposal
from bot.toolchains.git_addresses import is_commit_id
from bot.toolchains.lock_graph import LockedPackage
from bot.toolchains.project_command import Command
from bot.toolchains.suites.task_files import PRE_COMMIT_FILE
from bot.toolchains.toolchain import Library, Link, LinkRequest, Pin, PinMove, ProjectFiles, Toolchain
from bot.toolchains.unchecked import as_list, as_table, get_text, parse_toml
from bot.toolchains.workspaces import list_members
from bot.vocabulary import PinKind

_MANIFEST = "Cargo.toml"
_LOCK_FILE = "Cargo.lock"
_NAME_PATTERN = re.compile(r"\w[\w-]*", re.ASCII)


class Cargo(Toolchain):
    """cargo, with or without a lock file. A git pin stands for all crates that come from its repository."""

    name = "cargo"
    suite = RUST_SUITE
    manifests = (_MANIFEST, _LOCK_FILE, ".cargo/config.toml", ".cargo/config")
    lock_files = (_LOCK_FILE,)

    def is_used(self, files: ProjectFiles) -> bool:
        return _MANIFEST in files.texts

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        if not has_program("cargo"):
            return None
        manifest = parse_toml(files.texts[_MANIFEST])
        setup: tuple[Command, ...] = ()
        if _LOCK_FILE in files.texts:
            setup = (("cargo", "fetch", *(["--locked"] if _is_lock_current(files) else [])),)
        # In a workspace whose root is a package too, cargo would take only that one.
        scope = ("--workspace",) if {"workspace", "package"} <= manifest.keys() else ()
        checks = [Check(CheckKind.TESTS, ("cargo", "test", *scope), is_default=True)]
        mentions = " ".join((*files.names, files.texts[_MANIFEST], files.texts.get(PRE_COMMIT_FILE, "")))
        if "clippy" in mentions:
            checks.append(Check(CheckKind.LINT, ("cargo", "clippy", *scope, "--all-targets"), is_default=True))
        if re.search(r"rustfmt|cargo.fmt|id: fmt", mentions):
            checks.append(Check(CheckKind.FORMAT, ("cargo", "fmt", "--all", "--check"), is_default=True))
        members = _list_members(files) if "workspace" in manifest else []
        return Proposal(setup=setup, checks=tuple(checks), members=tuple(members))

    def is_install_command(self, command: Command) -> bool:
        return command[:2] == ("cargo", "fetch")

    def find_pin(self, files: ProjectFiles, library: Library) -> Pin | None:
        manifest = parse_toml(library.files.texts.get(_MANIFEST, ""))
        crate = get_text(as_table(manifest.get("package")), "name")
        if _LOCK_FILE in files.texts:
            pin = _find_locked_pin(files, library.repository, crate)
        else:
            pin = _find_declared_pin(files, library.repository, crate)
        is_usable = pin and _NAME_PATTERN.fullmatch(pin.package) and re.fullmatch(r"[\w.+-]*", pin.current, re.ASCII)
        return pin if is_usable else None

    def plan_link(self, request: LinkRequest) -> Link:
        for stand_in in request.stand_ins:
            if lost := _list_lost_patches(request.files, stand_in.library.files):
                message = (
                    f"ecos cannot link {stand_in.pin.package}, since it would get {', '.join(lost)} from the registry: "
                    "cargo reads only this project's `[patch]`. Give the address among the library's dependencies, "
                    "or repeat the patch in this project."
                )
                # cargo has no command that prints a text and fails.
                return Link(commands=(("git", "-c", 'alias.refuse=!echo "$1" >&2; false', "refuse", message),))
        # Unlike `[patch]`, this override leaves the lock file alone, and accepts any version.
        # cargo warns if the library's dependencies have changed, but it fetches them.
        folders = json.dumps([stand_in.folder.name for stand_in in request.stand_ins])
        return Link(files={"../.cargo/config.toml": f"paths = {folders}\n"})

    def plan_move(self, files: ProjectFiles, pin: Pin, target: str) -> PinMove:
        crates = _add_crates_of_same_repository(files, [pin.package])
        edits: dict[str, str] = {}
        for path, declaration in _list_declared(files):
            text = edits.get(path, files.texts[path])
            if declaration.crate in crates and (moved := move_declaration(text, declaration, target)) != text:
                edits[path] = moved
        if _LOCK_FILE not in files.texts:
            return PinMove(edits)
        precise = ("cargo", "update", "--precise", target, "--package")
        if pin.kind is PinKind.COMMIT:
            update = ("cargo", "update", "--workspace") if edits else (*precise, pin.package)
            return PinMove(edits, (update,))
        if not edits:
            return PinMove(commands=((*precise, f"{pin.package}@{pin.current}"),))
        edits[_LOCK_FILE] = draft_entry(files.texts[_LOCK_FILE], pin.package, pin.current, target)
        return PinMove(edits, ((*precise, f"{pin.package}@{target}"),))

    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        crates = _add_crates_of_same_repository(before, packages)
        return accepts_each_change(before, after, partial(_moves_only_in_file, crates))

    def build_git_variables(self, private_addresses: Sequence[str]) -> Mapping[str, str]:
        return {"CARGO_NET_GIT_FETCH_WITH_CLI": "true"} if private_addresses else {}


def _moves_only_in_file(crates: Collection[str], path: str, before: str, after: str) -> bool:
    if path == _LOCK_FILE:
        return moves_only_in_lock(parse_toml(before), parse_toml(after), crates)
    return f"/{path}".endswith(f"/{_MANIFEST}") and moves_only_in_manifest(before, after, crates)


def _is_lock_current(files: ProjectFiles) -> bool:
    """Return whether the lock file has each crate that is declared, and each of the project's own in its version."""
    packages = [as_table(entry) for entry in as_list(parse_toml(files.texts[_LOCK_FILE]).get("package"))]
    locked = {(get_text(package, "name"), get_text(package, "version")) for package in packages}
    paths = (_MANIFEST, *(f"{member}/{_MANIFEST}" for member in _list_members(files)))
    own = [as_table(parse_toml(files.texts[path]), "package") for path in paths]
    versions = {(get_text(package, "name"), version) for package in own if (version := get_text(package, "version"))}
    declared = {declaration.crate for _, declaration in _list_declared(files)}
    return versions <= locked and declared <= {name for name, _ in locked}


def _list_members(files: ProjectFiles) -> list[str]:
    root = parse_toml(files.texts.get(_MANIFEST, ""))
    patterns = as_list(as_table(root.get("workspace")).get("members"))
    folders = [get_text(declaration.settings, "path") for declaration in list_declarations(root)]
    return list_members(files, _MANIFEST, patterns + list(folders))


def _list_declared(files: ProjectFiles) -> list[tuple[str, Declaration]]:
    """Return each dependency of the project and its members, with the path of its manifest."""
    return [
        (path, declaration)
        for path in (_MANIFEST, *(f"{member}/{_MANIFEST}" for member in _list_members(files)))
        for declaration in list_declarations(parse_toml(files.texts.get(path, "")))
    ]


def _list_lost_patches(files: ProjectFiles, library: ProjectFiles) -> list[str]:
    """Return the dependencies that ``library`` patches, and that the project with ``files`` does not know yet."""
    declarations = [declaration for _, declaration in _list_declared(library)]
    patched = {item.crate for item in declarations if item.keys[0] == "patch"}
    needed = {
        item.crate
        for item in declarations
        if item.is_from_registry and item.keys[0] != "patch" and "dev-dependencies" not in item.keys
    }
    locked = read_graph(parse_toml(files.texts.get(_LOCK_FILE, ""))).contents
    known = {package.name for package in locked if is_from_registry(package)}
    known |= {item.crate for _, item in _list_declared(files) if item.is_from_registry or item.keys[0] == "patch"}
    return sorted((patched & needed) - known)


def _find_locked_pin(files: ProjectFiles, repository: str, crate: str) -> Pin | None:
    graph = read_graph(parse_toml(files.texts[_LOCK_FILE]))
    direct = [
        dependency.package
        for package, dependencies in graph.dependencies.items()
        if not package.source
        for dependency in dependencies
    ]

    def rank(package: LockedPackage) -> tuple[bool, bool]:
        return package not in direct, package.name != crate

    for package in sorted(graph.contents, key=rank):
        if is_from_repository(package, repository):
            return Pin(Cargo.name, package.name, PinKind.COMMIT, package.version)
        if package.name == crate and is_from_registry(package):
            return Pin(Cargo.name, crate, PinKind.RELEASE, package.version)
    return None


def _find_declared_pin(files: ProjectFiles, repository: str, crate: str) -> Pin | None:
    for _, declaration in _list_declared(files):
        if declaration.address and declaration.address.repository == repository.lower():
            revision = get_text(declaration.settings, "rev")
            return Pin(Cargo.name, declaration.crate, PinKind.COMMIT, revision if is_commit_id(revision) else "")
        if declaration.crate == crate and not declaration.settings.get("workspace"):
            return Pin(Cargo.name, crate, PinKind.RELEASE) if declaration.is_from_registry else None
    return None


def _add_crates_of_same_repository(files: ProjectFiles, crates: Collection[str]) -> set[str]:
    """Return ``crates``, and all others that come from the git repository of one of them."""
    locked = read_graph(parse_toml(files.texts.get(_LOCK_FILE, ""))).contents
    sources = [(package.name, package.source) for package in locked if package.source.startswith("git ")]
    sources += (
        (declaration.crate, f"git {declaration.address}")
        for text in files.texts.values()
        for declaration in list_declarations(parse_toml(text))
        if declaration.address
    )
    repositories = {source for name, source in sources if name in crates}
    return {*crates, *(name for name, source in sources if source in repositories)}
