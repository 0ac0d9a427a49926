"""Finds the Python packages of a library, and the requirements that pin them."""

import posixpath
import re
from collections.abc import Collection, Mapping, Sequence

from bot.basics.vocabulary import PinKind
from bot.toolchains.git_addresses import is_commit_id, parse_git_address
from bot.toolchains.python.requirements import (
    Requirement,
    get_exact_version,
    list_requirements,
    normalize_name,
    parse_requirement,
    read_package_name,
)
from bot.toolchains.python.version_ranges import find_lower_bound
from bot.toolchains.toolchain import Library, Pin, ProjectFiles
from bot.toolchains.unchecked import as_list, as_table, parse_toml

_PACKAGE_MANIFESTS = ("pyproject.toml", "setup.py", "setup.cfg")
_FOREIGN_FOLDER = re.compile(
    r"tests?|test_?data|fixtures|docs?|examples?|samples?|_?vendor(ed)?|third[-_]?party|extern(al)?|node_modules|\..*"
)
"""The folders whose packages a repository does not release, although a registry may have their names."""


def select_manifests(files: ProjectFiles, folder: str) -> dict[str, str]:
    """Return the manifests of the package in ``folder``, by their names."""
    return {name: files.texts.get(posixpath.join(folder, name), "") for name in _PACKAGE_MANIFESTS}


def find_released_packages(files: ProjectFiles) -> dict[str, str]:
    """Return the folder of each package that a repository may release. Of two with one name, the outer counts."""
    folders = {folder for folder, name in map(posixpath.split, files.texts) if name in _PACKAGE_MANIFESTS}
    return {
        name: folder
        for folder in sorted(folders, key=lambda folder: (folder.count("/"), folder), reverse=True)
        if not any(map(_FOREIGN_FOLDER.fullmatch, folder.split("/")))
        and (name := read_package_name(select_manifests(files, folder)))
    }


def is_from_library(requirement: Requirement, library: Library) -> bool:
    """Return whether ``requirement`` names the repository of ``library``, and its root or one of its packages."""
    address = parse_git_address(requirement.address)
    if address is None or not address.leads_to(library.repository):
        return False
    return not requirement.folder or any(select_manifests(library.files, requirement.folder).values())


def find_requirement_pins(
    toolchain: str, requirements: Sequence[Requirement], manifests: Mapping[str, str], library: Library
) -> list[Pin]:
    """Return the pins of ``library`` among ``requirements``, which are those of the project with ``manifests``."""
    pins = []
    from_git = [item for item in requirements if item.package and is_from_library(item, library)]
    for package, folder in {item.package: item.folder for item in from_git}.items():
        # A compiled file has the commit of the tag or branch that its input names.
        refs = sorted((item.wanted or "HEAD" for item in from_git if item.package == package), key=is_commit_id)
        commit = next(filter(is_commit_id, refs), "")
        if read_package_name(select_manifests(library.files, folder)):
            pins.append(Pin(toolchain, package, PinKind.COMMIT, commit, ref=refs[0], folder=folder))
    redirected = {item.package for item in requirements if item.address} | _list_sourced_packages(manifests)
    git_folders = {pin.folder for pin in pins}
    for name, folder in sorted(find_released_packages(library.files).items()):
        named = [item for item in requirements if item.name == name]
        if named and name not in redirected and folder not in git_folders:
            pins.append(Pin(toolchain, name, PinKind.RELEASE, _find_lowest_version(named), folder=folder))
    own_name = read_package_name(manifests)
    return [pin for pin in pins if pin.package != own_name]


def _list_sourced_packages(manifests: Mapping[str, str]) -> set[str]:
    sources = as_table(parse_toml(manifests.get("pyproject.toml", "")), "tool", "uv", "sources")
    return {normalize_name(name) for name in sources if "index" not in as_table(sources, name)}


def _find_lowest_version(requirements: Collection[Requirement]) -> str:
    lower_bound = find_lower_bound(",".join(item.wanted for item in requirements))
    return next(filter(None, map(get_exact_version, requirements)), lower_bound)


def list_passed_requirements(files: ProjectFiles, folder: str) -> list[Requirement]:
    """Return what the package in ``folder`` requires of its dependents, with any extras but those for its authors."""
    manifests = select_manifests(files, folder)
    project = as_table(parse_toml(manifests["pyproject.toml"]), "project")
    extras = as_table(project, "optional-dependencies")
    for_users = (extras[name] for name in extras if not re.fullmatch(r"dev|tests?|testing|docs?|lint", name))
    lines = (str(line) for listed in (project.get("dependencies"), *for_users) for line in as_list(listed))
    requirements = [*filter(None, map(parse_requirement, lines))]
    if not project or "dependencies" in as_list(project.get("dynamic")):
        requirements += (
            item for name in ("setup.py", "setup.cfg") for item in list_requirements(name, manifests[name])
        )
        if any("requirements.txt" in text for text in manifests.values()):
            path = posixpath.join(folder, "requirements.txt")
            requirements += list_requirements(path, files.texts.get(path, ""))
    names = {item.name for item in requirements}
    declared = list_requirements("pyproject.toml", manifests["pyproject.toml"])
    return [*requirements, *(item for item in declared if item.address and item.name in names)]
