"""The row of npm."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from functools import partial

from bot.toolchains.changed_files import accepts_each_change
from bot.toolchains.checks import Proposal
from bot.toolchains.git_addresses import is_commit_id
from bot.toolchains.node.checks import propose_node_commands
from bot.toolchains.node.link import build_refusal, is_other_series, plan_script_link
from bot.toolchains.node.npm_lock import (
    build_graph,
    get_installed_name,
    get_specifier,
    is_lock_complete,
    moves_only_in_lock,
    read_entries,
)
from bot.toolchains.node.options import list_move_options
from bot.toolchains.node.package_json import (
    MANIFEST,
    find_package_pin,
    list_declared,
    list_dependencies,
    move_in_manifests,
    moves_only_in_manifest,
    parse_json,
    read_manifest,
    read_workspace_members,
)
from bot.toolchains.node.specifiers import is_range
from bot.toolchains.node.suite import NODE_SUITE
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import Library, Link, LinkRequest, Pin, PinMove, ProjectFiles, Toolchain
from bot.toolchains.unchecked import Table, as_table, get_text

_LOCK_FILES = ("npm-shrinkwrap.json", "package-lock.json")
"""The lock files, of which npm reads the first that exists."""
_FILES_OF_OTHER_TOOLS = (
    *("pnpm-lock.yaml", "pnpm-workspace.yaml"),
    *("yarn.lock", ".yarnrc.yml", "bun.lock", "bun.lockb"),
)
_INSTALL_VERBS = ("ci", "clean-install", "install", "i", "add", "update", "prune", "dedupe")
_MOVE_OPTIONS = ("--ignore-scripts", "--prefer-online", "--no-audit", "--no-fund")


class Npm(Toolchain):
    """npm, with or without a lock file."""

    name = "npm"
    suite = NODE_SUITE
    manifests = (MANIFEST, *_LOCK_FILES)
    lock_files = _LOCK_FILES
    installed_folders = ("node_modules", ".npm")

    def is_used(self, files: ProjectFiles) -> bool:
        if MANIFEST not in files.texts:
            return False
        if manager := get_text(read_manifest(files), "packageManager"):
            return manager.startswith("npm@")
        return _has_lock(files) or not any(name in files.names for name in _FILES_OF_OTHER_TOOLS)

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        if not has_program("npm"):
            return None
        members = read_workspace_members(files)
        install: Command = ("npm", "ci")
        if not _has_lock(files):
            install = ("npm", "install", "--no-package-lock")
        elif not is_lock_complete(_read_lock(files), {"": read_manifest(files), **members}):
            # This takes the locked versions that still fit, writes no file, and accepts peers that do not fit.
            install = ("npm", "install", "--no-save", "--force")
        return propose_node_commands(files, members, install=install, execute=("npm", "exec", "--no", "--"))

    def is_install_command(self, command: Command) -> bool:
        return (
            command[:1] in (("npm",), ("npm.cmd",))
            and "run" not in command
            and any(word in _INSTALL_VERBS for word in command)
        )

    def find_pin(self, files: ProjectFiles, library: Library) -> Pin | None:
        members = read_workspace_members(files)
        # npm takes a member of the workspace for a range, without asking the registry.
        local_names = {get_text(manifest, "name") for manifest in members.values()}
        declared = [pair for pair in list_declared(files, members) if pair[0] not in local_names]
        locked = [(name, specifier) for _, name, specifier in _list_locked(files)]
        return find_package_pin(self.name, library, declared, locked)

    def plan_link(self, request: LinkRequest) -> Link:
        locked = _list_locked(request.files)

        def list_exceptions(pin: Pin) -> list[str]:
            return [
                location
                for location, name, specifier in locked
                if name == pin.package and is_other_series(specifier, pin.current)
            ]

        members = read_workspace_members(request.files)
        specifiers = [(name, specifier) for _, name, specifier in locked]
        link = plan_script_link(self, request, members, locked=specifiers, list_exceptions=list_exceptions)
        for stand_in in request.stand_ins:
            if refusal := _refuse_override(request.files, stand_in.pin.package):
                return replace(link, commands=refusal)
        return link

    def plan_move(self, files: ProjectFiles, pin: Pin, target: str) -> PinMove:
        if refusal := _refuse_override(files, pin.package):
            return PinMove(commands=refusal)
        members = read_workspace_members(files)
        edits = move_in_manifests(files, members, pin.package, target)
        if not _has_lock(files):
            return PinMove(edits, (("npm", "install", *_MOVE_OPTIONS, "--no-package-lock", "--dry-run"),))
        options = (*_MOVE_OPTIONS, "--package-lock-only", *_list_format_options(files))
        if is_commit_id(target):
            # `npm install` would overlook a new commit on a host that it does not know.
            # Without an edit, another package chooses the commit, and the project cannot move it.
            return PinMove(edits, (("npm", "update", *options, pin.package),) if edits else ())
        update_lock = ("npm", "install", *options)
        dependents = [
            member
            for member, manifest in members.items()
            if any(name == pin.package and is_range(text) for name, text in list_dependencies(manifest))
        ]
        paths = (MANIFEST, *(f"{member}/{MANIFEST}" for member in dependents))
        workspaces = [f"--workspace={member}" for member in dependents]
        exact = f"{pin.package}@{target}"
        # npm locks a version that is not the newest only if it also writes that version into the manifests.
        # So git keeps the manifests meanwhile, and the second run gives the lock file their ranges.
        commands = (
            ("git", "add", "--", *paths),
            (*update_lock, "--save", "--save-exact", "--include-workspace-root", *workspaces, exact),
            ("git", "checkout", "--", *paths),
            update_lock,
            ("npm", "ls", "--package-lock-only", exact),
            # Without `resolved`, `npm ci` reads a short list of versions, which is cached apart.
            ("npm", "cache", "add", "--prefer-online", exact),
        )
        return PinMove(edits, commands)

    def add_setup_options(self, command: Command, setup: Sequence[Command]) -> Command:
        return (*command, *list_move_options(self, setup)) if command[0] == self.name else command

    def list_registries(self, files: ProjectFiles) -> set[str]:
        return build_graph(read_entries(_read_lock(files))).registries

    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        return accepts_each_change(before, after, partial(_moves_only_in_file, packages))


def _moves_only_in_file(packages: Collection[str], path: str, before: str, after: str) -> bool:
    if path in _LOCK_FILES:
        return moves_only_in_lock(parse_json(before), parse_json(after), packages)
    return f"/{path}".endswith(f"/{MANIFEST}") and moves_only_in_manifest(before, after, packages)


def _refuse_override(files: ProjectFiles, package: str) -> tuple[Command, ...]:
    """Return a refusal if an override gives ``package`` a version of its own, since npm then installs no other."""
    for key, value in as_table(read_manifest(files).get("overrides")).items():
        specifier = value if isinstance(value, str) else get_text(as_table(value), ".")
        if f"{key}@".startswith(f"{package}@") and specifier and not specifier.startswith("$"):
            return build_refusal(
                f"ecos cannot link or move {package}, since `overrides` in {MANIFEST} sets its version. "
                f'Set the version among the dependencies, and write "${package}" as the override.'
            )
    return ()


def _has_lock(files: ProjectFiles) -> bool:
    return any(name in files.texts for name in _LOCK_FILES)


def _read_lock(files: ProjectFiles) -> Table:
    return parse_json(next((files.texts[name] for name in _LOCK_FILES if name in files.texts), ""))


def _list_locked(files: ProjectFiles) -> list[tuple[str, str, str]]:
    """Return the folder, name and specifier of each locked package, beginning with the least nested."""
    entries = read_entries(_read_lock(files))
    locations = sorted(filter(get_installed_name, entries), key=lambda path: path.count("node_modules/"))
    return [
        (location, get_installed_name(location), get_specifier(location, entries[location])) for location in locations
    ]


def _list_format_options(files: ProjectFiles) -> list[str]:
    """Return the options that keep the format of the lock file, whatever the user has configured."""
    lock = _read_lock(files)
    names_registry = any(
        "resolved" in entry and is_range(get_specifier(location, entry))
        for location, entry in read_entries(lock).items()
    )
    options = ["--package-lock", f"--omit-lockfile-registry-resolved={str(not names_registry).lower()}"]
    if lock.get("lockfileVersion") == 1:
        options.append("--lockfile-version=1")
    return options
