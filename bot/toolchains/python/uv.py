"""The row for Python projects that have a ``uv.lock``."""

import posixpath
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from pathlib import PurePath

from bot.basics.vocabulary import PinKind
from bot.toolchains.changed_files import accepts_each_change
from bot.toolchains.checks import Proposal, ToolSource
from bot.toolchains.git_addresses import is_commit_id
from bot.toolchains.project_command import Command
from bot.toolchains.python.checks import list_python_checks, list_test_packages, select_missing_requirements
from bot.toolchains.python.exports import INDEX_SOURCE, changes_only_required_packages, list_required_packages
from bot.toolchains.python.link import PythonEnvironment, prepare_python_link
from bot.toolchains.python.moves import GIT_VARIABLES
from bot.toolchains.python.pins import (
    find_released_packages,
    find_requirement_pins,
    is_from_library,
    list_passed_requirements,
    select_manifests,
)
from bot.toolchains.python.requirements import (
    Requirement,
    get_program_name,
    list_requirements,
    normalize_name,
    parse_requirement,
    parse_version,
)
from bot.toolchains.python.stated_tests import StatedTests, find_stated_tests
from bot.toolchains.python.suite import PYTHON_SUITE
from bot.toolchains.python.uv_lock import LockedPackage, changes_only_locked_packages, read_locked_packages
from bot.toolchains.python.uv_moves import prepare_uv_moves, select_workspace_manifests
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
from bot.toolchains.unchecked import as_list, as_table, get_text, parse_toml


class Uv(Toolchain):
    name = "uv"
    suite = PYTHON_SUITE
    manifests = ("pyproject.toml", "uv.lock", "uv.toml", "*requirements*.txt", "*constraints*.txt")
    lock_files = ("uv.lock",)
    default_source = INDEX_SOURCE
    installed_folders = (".venv",)

    def is_used(self, files: ProjectFiles) -> bool:
        return "uv.lock" in files.names and "pyproject.toml" in files.names

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        if not has_program("uv"):
            return None
        packages = _read_lock(files)
        project = next((package for package in packages if package.source == "."), None)
        sources = (package.source for package in packages if package.is_own)
        has_members = len(as_list(as_table(_parse_lock(files), "manifest").get("members"))) > (project is not None)
        members = tuple(source for source in sources if source != ".") if has_members else ()
        settings = as_table(parse_toml(files.texts.get("pyproject.toml", "")), "tool", "uv")
        default_groups = settings.get("default-groups", ["dev"])
        pytest_options = _find_install_options(default_groups, project, "pytest")
        stated = find_stated_tests(files)
        is_current = project is None or _is_lock_current(files, project)
        options = {package.name: _find_install_options(default_groups, project, package.name) for package in packages}
        tools = {name: ToolSource(found) for name, found in options.items() if found is not None}
        # A package that the tests name comes in its locked version, if the project has one.
        listed = [item.name for item in map(parse_requirement, stated.packages) if item and item.name in tools]
        of_listed = (option for name in listed for option in tools[name].options)
        sync = (
            *("uv", "sync"),
            *(["--locked"] if is_current else []),
            *(["--all-packages"] if has_members else []),
            *dict.fromkeys((*(pytest_options or ()), *of_listed, *_list_stated_options(project, stated))),
        )
        installed = {package.name for package in packages} - ({"pytest"} if pytest_options is None else set())
        # The runner undoes what the set-up writes. What these commands write when an agent runs them is published.
        run = ("uv", "run") if is_current else ("uv", "run", "--frozen")
        missing = [name for name in list_test_packages(files, stated) if name not in installed]
        missing += select_missing_requirements(stated, tools)
        test_run = (
            *run,
            *(word for name in missing for word in ("--with", name)),
            *(word for path in stated.requirement_files for word in ("--with-requirements", path)),
        )
        checks = list_python_checks(
            files,
            stated,
            (*test_run, "python"),
            is_installed=project is not None and project.source_kind == "editable",
            members=members,
        )
        return Proposal(setup=(sync,), checks=checks, members=members, task_prefix=run, tools=tools)

    def is_install_command(self, command: Command) -> bool:
        return get_program_name(command) == "uv" and not {"sync", "install"}.isdisjoint(command)

    def find_pins(self, files: ProjectFiles, library: Library) -> list[Pin]:
        packages = _read_lock(files)
        pins = {}
        for name, folder in find_released_packages(library.files).items():
            versions = (item.version for item in packages if item.name == name and item.source_kind == "registry")
            if lowest := min(filter(None, map(parse_version, versions)), default=None):
                pins[name] = Pin(self.name, name, PinKind.RELEASE, str(lowest), folder=folder)
        manifests = select_workspace_manifests(files, packages)
        declared = [item for path, text in manifests.items() for item in list_requirements(path, text) if item.address]
        for package in packages:
            if is_commit_id(package.commit) and is_from_library(locked := package.git_requirement, library):
                # If several packages ask for one commit, the lock file has the words of any of them.
                ref = next((item for item in declared if item.name == package.name), locked).wanted or "HEAD"
                pins[package.name] = Pin(
                    self.name, package.name, PinKind.COMMIT, package.commit, ref=ref, folder=locked.folder
                )
        return [pins[name] for name in sorted(pins)]

    def find_required_pins(self, files: ProjectFiles, folder: str, library: Library) -> list[Pin]:
        requirements = list_passed_requirements(files, folder)
        return find_requirement_pins(self.name, requirements, select_manifests(files, folder), library)

    def prepare_link(self, request: LinkRequest) -> Link:
        packages = _read_lock(request.files)
        is_synced = any(map(self.is_install_command, request.setup))
        python = ("uv", "run", "--no-sync" if is_synced else "--frozen", "python")
        return prepare_python_link(
            request,
            PythonEnvironment(python, uses_uv=True, is_in_tree=is_synced),
            requirements=[*_list_locked_requirements(packages)],
            locked=[(package.name, package.version) for package in packages if package.is_pinned],
            install_commands=filter(self.is_install_command, request.setup),
        )

    def prepare_moves(self, request: MoveRequest) -> PinMove:
        return prepare_uv_moves(request, filter(self.is_install_command, request.setup))

    def list_packages(self, path: str, text: str) -> set[ResolvedPackage]:
        if posixpath.basename(path) == "uv.lock":
            return {package.describe() for package in read_locked_packages(text) if not package.is_own}
        return list_required_packages(path, text)

    def build_cacheless_variables(self, empty_folder: PurePath) -> Mapping[str, str]:
        return {"UV_NO_CACHE": "1"}

    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        def accepts(path: str, old: str, new: str) -> bool:
            if path == "uv.lock":
                return changes_only_locked_packages(old, new)
            return changes_only_required_packages(path, old, new, packages)

        return accepts_each_change(before, after, accepts)

    def build_git_variables(self, private_addresses: Sequence[str]) -> Mapping[str, str]:
        return GIT_VARIABLES


def _parse_lock(files: ProjectFiles) -> object:
    return parse_toml(files.texts.get("uv.lock", ""))


def _read_lock(files: ProjectFiles) -> list[LockedPackage]:
    return read_locked_packages(files.texts.get("uv.lock", ""))


def _list_locked_requirements(packages: list[LockedPackage]) -> Iterator[Requirement]:
    """Yield the git sources of a lock file, and each dependency on a package's extras."""
    for package in packages:
        if package.commit:
            yield package.git_requirement
        # An extra that the locked version lacks is only among what the project declares.
        declared = as_list(as_table(package.entry, "metadata").get("requires-dist"))
        for dependency in (*package.list_dependencies(), *map(as_table, declared)):
            listed = dependency.get("extra") or dependency.get("extras")
            if extras := tuple(map(str, as_list(listed))):
                yield Requirement(name=str(dependency.get("name")), extras=extras)


def _is_lock_current(files: ProjectFiles, project: LockedPackage) -> bool:
    """Return whether the lock file has the project's version, and each requirement with its range."""
    text = files.texts.get("pyproject.toml", "")
    metadata = as_table(project.entry, "metadata")
    manifest = as_table(_parse_lock(files), "manifest")
    lists = (
        *(metadata.get("requires-dist"), *as_table(metadata, "requires-dev").values()),
        *(manifest.get("constraints"), manifest.get("overrides")),
    )
    entries = [as_table(entry) for listed in lists for entry in as_list(listed)]
    locked = {(get_text(entry, "name"), _split_range(get_text(entry, "specifier"))) for entry in entries}
    declared = {
        (item.name, _split_range("" if item.address else item.wanted))
        for item in list_requirements("pyproject.toml", text)
    }
    version = get_text(as_table(parse_toml(text), "project"), "version")
    has_version = not version or parse_version(version) == parse_version(project.version)
    return has_version and declared == locked


def _split_range(text: str) -> frozenset[str]:
    return frozenset(text.replace(" ", "").split(","))


def _list_stated_options(project: LockedPackage | None, stated: StatedTests) -> list[str]:
    """Return the options that install those groups and extras of the tests that the lock file has."""
    entry = project.entry if project else {}
    groups = map(normalize_name, stated.groups)
    return [
        *(f"--group={name}" for name in groups if name in as_table(entry, "dev-dependencies")),
        *(f"--extra={name}" for name in stated.extras if name in as_table(entry, "optional-dependencies")),
    ]


def _find_install_options(default_groups: object, project: LockedPackage | None, tool: str) -> Command | None:
    """Return the options with which uv installs ``tool``, or ``None`` if the project does not ask for it."""
    entry = project.entry if project else {}

    def has_tool(dependencies: object) -> bool:
        names = (str(as_table(item).get("name")) for item in as_list(dependencies))
        return any(name == tool or name.startswith(f"{tool}-") for name in names)

    def list_with_tool(key: str) -> list[str]:
        table = as_table(entry, key)
        names = [name for name in table if name == normalize_name(name) and has_tool(table[name])]
        return sorted(filter(None, names), key=lambda name: "test" not in name)

    groups = list_with_tool("dev-dependencies")
    if groups and (default_groups == "all" or any(group in as_list(default_groups) for group in groups)):
        return ()
    if groups:
        return (f"--group={groups[0]}",)
    if extras := list_with_tool("optional-dependencies"):
        return (f"--extra={extras[0]}",)
    return () if has_tool(entry.get("dependencies")) else None
