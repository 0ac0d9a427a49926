"""Lists the checks of a JavaScript project, whichever package manager installs it."""

import re
from collections.abc import Iterator, Mapping
from copy import replace
from graphlib import CycleError, TopologicalSorter

from bot.toolchains.checks import Check, CheckKind, Proposal, list_named_checks
from bot.toolchains.node.package_json import list_dependencies, read_manifest
from bot.toolchains.project_command import Command
from bot.toolchains.project_folders import is_project_folder
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.unchecked import Table, as_table, get_text

_INSTALL_HOOKS = ("install", "prepublish", "prepare")
"""The scripts that an installation runs, each with those that have ``pre`` or ``post`` before its name."""
_TEST_FILE = re.compile(r"\.(?:test|spec)\.[cm]?[jt]sx?$|(?:^|/)__tests__/")


def propose_node_commands(
    files: ProjectFiles,
    members: Mapping[str, Table],
    *,
    install: Command,
    execute: Command,
    no_hooks_option: str = "--ignore-scripts",
) -> Proposal:
    """Return the proposal of the manager that installs with ``install``, and starts a tool with ``execute``."""
    manager = install[0]
    manifest = read_manifest(files)
    checks = [*_list_scripts(manager, manifest)]
    for member in filter(is_project_folder, _sort_by_dependencies(members)):
        checks += _list_scripts(manager, members[member], member)
    if not members:
        checks += _list_default_checks(files, execute)
    return Proposal(
        setup=(install,),
        checks=tuple(checks),
        members=tuple(members),
        hooks=tuple(
            ("npm", "--prefix", folder, "run", name)
            for folder, package in {".": manifest, **members}.items()
            for name in _INSTALL_HOOKS
            if {name, f"pre{name}", f"post{name}"} & as_table(package, "scripts").keys()
        ),
        setup_without_hooks=((*install, no_hooks_option),),
    )


def has_node_tests(files: ProjectFiles) -> bool:
    return any(_TEST_FILE.search(path) and "node_modules/" not in path for path in files.paths)


def _list_scripts(manager: str, manifest: Table, member: str = "") -> Iterator[Check]:
    scripts = as_table(manifest, "scripts")
    names = [name for name in scripts if get_text(scripts, name).strip()]
    for check in list_named_checks((manager, "run"), names, member):
        # `bun test` is bun's own test program.
        has_short_form = check.words[-1] == "test" and manager != "bun"
        yield replace(check, words=(manager, "test")) if has_short_form else check


def _sort_by_dependencies(members: Mapping[str, Table]) -> list[str]:
    """Return the folders of ``members``, each after those that it needs to be built first."""
    folders = {get_text(manifest, "name"): folder for folder, manifest in members.items()}
    needed = {
        folder: [folders[name] for name, _ in list_dependencies(manifest) if name in folders]
        for folder, manifest in members.items()
    }
    try:
        return [*TopologicalSorter(needed).static_order()]
    except CycleError:
        return [*members]


def _list_default_checks(files: ProjectFiles, execute: Command) -> Iterator[Check]:
    """Yield the call of the project's test program, for when it has no script for that, or one that watches."""
    packages = {name for name, _ in list_dependencies(read_manifest(files))}
    for words in (("vitest", "run"), ("jest",)):
        if words[0] in packages and has_node_tests(files):
            yield Check(CheckKind.TESTS, (*execute, *words), is_default=True)
