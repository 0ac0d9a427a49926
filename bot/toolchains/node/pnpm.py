"""The row of pnpm."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial

from bot.toolchains.changed_files import accepts_each_change
from bot.toolchains.checks import Proposal
from bot.toolchains.git_addresses import is_commit_id
from bot.toolchains.lock_graph import LockGraph
from bot.toolchains.node.checks import propose_node_commands
from bot.toolchains.node.link import build_refusal, is_other_series, plan_script_link
from bot.toolchains.node.npm_lock import format_specifier
from bot.toolchains.node.options import list_move_options
from bot.toolchains.node.package_json import (
    MANIFEST,
    find_package_pin,
    list_declared,
    list_dependencies,
    move_in_manifests,
    moves_only_in_manifest,
    read_manifest,
    read_members,
)
from bot.toolchains.node.pnpm_files import (
    move_in_catalogs,
    moves_only_in_lock,
    moves_only_in_settings,
    read_catalogs,
    read_graph,
)
from bot.toolchains.node.specifiers import is_empty_range, move_specifier
from bot.toolchains.node.suite import NODE_SUITE
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import Library, Link, LinkRequest, Pin, PinMove, ProjectFiles, Toolchain
from bot.toolchains.unchecked import Table, as_table, get_text, parse_yaml

_LOCK_FILE = "pnpm-lock.yaml"
_SETTINGS_FILE = "pnpm-workspace.yaml"
_INSTALL_VERBS = ("install", "i", "ci", "add", "update", "prune", "dedupe")
_MOVE_OPTIONS = ("--lockfile-only", "--ignore-scripts")
_TOLERANT_VARIABLES = (("pnpm_config_strict_dep_builds", "false"),)
"""Without this, pnpm 11 and later fail if a package has a build script that the project has not decided on."""


class Pnpm(Toolchain):
    """pnpm 9 and later."""

    name = "pnpm"
    suite = NODE_SUITE
    manifests = (MANIFEST, _LOCK_FILE, _SETTINGS_FILE)
    lock_files = (_LOCK_FILE,)
    installed_folders = ("node_modules", ".pnpm-store")

    def is_used(self, files: ProjectFiles) -> bool:
        if manager := get_text(read_manifest(files), "packageManager"):
            return manager.startswith("pnpm@")
        has_npm_lock = "package-lock.json" in files.names
        return _LOCK_FILE in files.texts or (_SETTINGS_FILE in files.texts and not has_npm_lock)

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        if not has_program("pnpm"):
            return None
        members = read_members(files, _read_settings(files).get("packages"))
        install = ("pnpm", "install", "--frozen-lockfile" if _is_lock_current(files, members) else "--no-lockfile")
        proposal = propose_node_commands(files, members, install=install, execute=("pnpm", "exec"))
        return replace(proposal, variables=_TOLERANT_VARIABLES)

    def is_install_command(self, command: Command) -> bool:
        return (
            any(word in ("pnpm", "pnpm.cmd") for word in command[:2])  # also after `corepack`
            and "run" not in command
            and any(word in _INSTALL_VERBS for word in command)
        )

    def find_pin(self, files: ProjectFiles, library: Library) -> Pin | None:
        graph = read_graph(parse_yaml(files.texts.get(_LOCK_FILE, "")))
        return find_package_pin(self.name, library, _list_declared(files), _list_locked(graph))

    def plan_link(self, request: LinkRequest) -> Link:
        graph = read_graph(parse_yaml(request.files.texts.get(_LOCK_FILE, "")))

        def list_exceptions(pin: Pin) -> list[str]:
            return [
                f"{dependent.name}@{dependent.version}"
                for dependent, dependencies in graph.dependencies.items()
                for dependency in dependencies
                if dependency.name == pin.package and is_other_series(dependency.package.version, pin.current)
            ]

        members = read_members(request.files, _read_settings(request.files).get("packages"))
        link = plan_script_link(self, request, members, locked=_list_locked(graph), list_exceptions=list_exceptions)
        for stand_in in request.stand_ins:
            if refusal := _refuse_override(request.files, stand_in.pin.package):
                return replace(link, commands=refusal)
        return link

    def plan_move(self, files: ProjectFiles, pin: Pin, target: str) -> PinMove:
        if refusal := _refuse_override(files, pin.package):
            return PinMove(commands=refusal)
        members = read_members(files, _read_settings(files).get("packages"))
        edits = move_in_manifests(files, members, pin.package, target)
        settings = files.texts.get(_SETTINGS_FILE, "")
        if (moved_settings := move_in_catalogs(settings, pin.package, target)) != settings:
            edits[_SETTINGS_FILE] = moved_settings
        if _LOCK_FILE not in files.texts:
            return PinMove(edits)
        update_lock = ("pnpm", "install", "--no-frozen-lockfile", *_MOVE_OPTIONS)
        if is_commit_id(target):
            return PinMove(edits, (update_lock,))
        moved = (move_specifier(text, target) for name, text in _list_declared(files) if name == pin.package)
        if any(map(is_empty_range, moved)):
            # pnpm 12 ignores an upper bound below the lower one. With the old range, the last command fails.
            edits = {}
        exact = f"{pin.package}@{target}"
        # pnpm takes an exact version only for the manifest, so git keeps that meanwhile. The update lets all
        # other dependents share this version, and the last run gives the lock file the manifest's range.
        add = ("pnpm", "add", "--save-exact", "--config.ignore-workspace-root-check=true")
        keys = ("-e", f"  {exact}:", "-e", f"  '{exact}':")
        commands = (
            ("git", "add", "--", MANIFEST),
            (*add, "--config.catalog-mode=manual", *_MOVE_OPTIONS, exact),
            ("pnpm", "update", "--recursive", "--no-save", *_MOVE_OPTIONS, pin.package),
            ("git", "checkout", "--", MANIFEST),
            update_lock,
            ("git", "grep", "--quiet", "--fixed-strings", *keys, "--", _LOCK_FILE),
        )
        return PinMove(edits, commands)

    def add_setup_options(self, command: Command, setup: Sequence[Command]) -> Command:
        return (*command, *list_move_options(self, setup)) if command[0] == self.name else command

    def list_registries(self, files: ProjectFiles) -> set[str]:
        return read_graph(parse_yaml(files.texts.get(_LOCK_FILE, ""))).registries

    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        if _SETTINGS_FILE in after.texts:
            # pnpm creates this file if it must note a release of the last day.
            before = replace(before, texts={_SETTINGS_FILE: "{}", **before.texts})
        return accepts_each_change(before, after, partial(_moves_only_in_file, packages))


def _moves_only_in_file(packages: Collection[str], path: str, before: str, after: str) -> bool:
    if path == _LOCK_FILE:
        return moves_only_in_lock(before, after, packages)
    if path == _SETTINGS_FILE:
        return moves_only_in_settings(before, after, packages)
    return f"/{path}".endswith(f"/{MANIFEST}") and moves_only_in_manifest(before, after, packages)


def _refuse_override(files: ProjectFiles, package: str) -> tuple[Command, ...]:
    """Return a refusal if ``package`` has an override, which pnpm would install instead of any other version."""
    manifest = read_manifest(files)
    tables = (
        _read_settings(files).get("overrides"),
        as_table(manifest.get("pnpm")).get("overrides"),
        manifest.get("resolutions"),
    )
    if not any(package in as_table(table) for table in tables):
        return ()
    return build_refusal(
        f"ecos cannot link or move {package}, since an override in {_SETTINGS_FILE} or {MANIFEST} "
        "sets its version. Remove the override, or give the profile its own `link` and `pin`."
    )


def _is_lock_current(files: ProjectFiles, members: Mapping[str, Table]) -> bool:
    """Return whether the lock file has today's format, and the dependencies that the manifests have."""
    lock = parse_yaml(files.texts.get(_LOCK_FILE, ""))
    if not get_text(lock, "lockfileVersion").startswith("9."):
        return False
    for folder, manifest in {".": read_manifest(files), **members}.items():
        locked = {
            (name, get_text(as_table(entry), "specifier"))
            for section in as_table(lock, "importers", folder).values()
            for name, entry in as_table(section).items()
        }
        declared = dict(reversed(list_dependencies(manifest)))
        may_differ = {*as_table(lock, "overrides"), *as_table(manifest, "peerDependencies")}
        if {name for name, _ in locked ^ declared.items()} - may_differ:
            return False
    return True


def _read_settings(files: ProjectFiles) -> Table:
    return parse_yaml(files.texts.get(_SETTINGS_FILE, ""))


def _list_locked(graph: LockGraph) -> list[tuple[str, str]]:
    """Return the name and the specifier of each locked dependency, beginning with the project's own."""
    dependents = sorted(graph.dependencies, key=lambda package: package.source != "folder")
    return [
        (dependency.name, format_specifier(dependency.package))
        for dependent in dependents
        for dependency in graph.dependencies[dependent]
    ]


def _list_declared(files: ProjectFiles) -> list[tuple[str, str]]:
    """Return the name and the specifier of each dependency, with the specifiers that the catalogs give."""
    settings = _read_settings(files)
    catalogs = read_catalogs(settings)
    declared = []
    for name, specifier in list_declared(files, read_members(files, settings.get("packages"))):
        if specifier.startswith("catalog:"):
            catalog = catalogs.get(specifier.removeprefix("catalog:") or "default", {})
            declared.append((name, get_text(catalog, name) or specifier))
        else:
            declared.append((name, specifier))
    return declared
