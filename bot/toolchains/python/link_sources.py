"""Decides how a link of Python packages honours the sources that a wheel lacks, such as ``[tool.uv.sources]``."""

import posixpath
import re
from collections.abc import Iterable, Mapping
from pathlib import PureWindowsPath

from bot.frozen import dataclass, field
from bot.toolchains.python.requirements import (
    GIT_REF_KEYS,
    NAME_PATTERN,
    Requirement,
    is_project_manifest,
    list_requirements,
    normalize_name,
)
from bot.toolchains.toolchain import LinkRequest, ProjectFiles, StandIn
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, parse_toml

_NAME_WITH_ADDRESS = re.compile(
    rf"""(?:^|["'])[ \t]*({NAME_PATTERN})(?:\[[\w., -]*\])?[ \t]*@[ \t]*[\w+]+:""", re.MULTILINE
)
_POETRY_SOURCE_KEYS = {"git", "url", "path", "source"}


@dataclass(slots=True)
class SourcePlan:
    """What becomes of each package that the project or a sibling gives a source."""

    sourced: set[str] = field(default_factory=set)
    """The packages that the installer takes from a sibling's source."""
    held: set[str] = field(default_factory=set)
    """The others. Only their installed versions may be used."""
    siblings_to_read: set[str] = field(default_factory=set)
    """The packages whose ``pyproject.toml`` uv gets."""
    options: list[str] = field(default_factory=list)
    """The options that uv needs for those."""
    constraints: list[str] = field(default_factory=list)
    """The sources in the form that pip takes."""


def plan_sources(request: LinkRequest, requirements: Iterable[Requirement], *, uses_uv: bool) -> SourcePlan:
    """Return how the link honours the sources of the project, whose ``requirements`` are given, and of its siblings."""
    known = {(item.name, item.address, item.wanted) for item in requirements if item.address}
    linked = {stand_in.pin.package for stand_in in request.stand_ins}
    plan = SourcePlan(held=set(_read_sources(request.files)))
    for stand_in in request.stand_ins:
        declared = {name: item for name, item in _read_package_sources(stand_in).items() if name not in linked}
        for name, sources in declared.items():
            if all((name, get_text(source, "git"), _get_git_ref(source)) in known for source in sources):
                plan.held.add(name)
            elif uses_uv and not any(map(_is_outside_repository, sources)):
                plan.sourced.add(name)
                plan.siblings_to_read.add(stand_in.pin.package)
            elif not uses_uv and all(constraints := [_format_constraint(name, source) for source in sources]):
                plan.sourced.add(name)
                plan.constraints += constraints
            else:
                plan.held.add(name)
        if stand_in.pin.package in plan.siblings_to_read:
            plan.options += (option for option in _list_source_options(declared) if option not in plan.options)
    plan.held -= plan.sourced | linked
    if uses_uv:
        plan.options += _list_index_options(request)
    return plan


def list_redirected_packages(library: ProjectFiles) -> list[str]:
    """Return the packages that ``library`` gives an address anywhere in its manifests, or a source of Poetry.

    Its wheel may have only their names, as when the address is in ``requirements.txt`` or in an override.
    """
    names = set()
    for path, text in library.texts.items():
        if is_project_manifest(path):
            names |= {item.package for item in list_requirements(path, text) if item.address}
            names |= {normalize_name(name) for name in _NAME_WITH_ADDRESS.findall(text)}
    of_poetry = as_table(parse_toml(library.texts.get("pyproject.toml", "")), "tool", "poetry", "dependencies")
    for name, value in of_poetry.items():
        if any(_POETRY_SOURCE_KEYS.intersection(as_table(source)) for source in as_list(value) or [value]):
            names.add(normalize_name(name))
    return sorted(filter(None, names))


def _read_settings(files: ProjectFiles) -> Table:
    return as_table(parse_toml(files.texts.get("pyproject.toml", "")), "tool", "uv")


def _read_sources(files: ProjectFiles) -> dict[str, list[Table]]:
    """Return the sources of each package. It has several if they differ by environment."""
    return {
        normalize_name(name): [as_table(source) for source in as_list(value) or [value]]
        for name, value in as_table(_read_settings(files), "sources").items()
        if normalize_name(name)
    }


def _read_package_sources(stand_in: StandIn) -> dict[str, list[Table]]:
    """Return the sources of a stand-in and of its workspace. Each path starts at the root of its repository."""
    files = stand_in.library.files
    sources = _read_sources(files) if "workspace" in _read_settings(files) else {}
    for name, own in _read_sources(stand_in.package_files).items():
        sources[name] = [
            {**source, "path": posixpath.join(stand_in.pin.folder, get_text(source, "path"))} for source in own
        ]
    return sources


def _get_git_ref(source: Table) -> str:
    return next(filter(None, (get_text(source, key) for key in GIT_REF_KEYS)), "")


def _is_outside_repository(source: Table) -> bool:
    path = PureWindowsPath(get_text(source, "path"))
    return not path.anchor and posixpath.normpath(path.as_posix()).partition("/")[0] == ".."


def _list_source_options(declared: Mapping[str, list[Table]]) -> list[str]:
    """Return the options with which uv can read these sources in a copy of the sibling, which is deleted afterwards."""
    outer = (name for name, sources in declared.items() if any(map(_is_outside_repository, sources)))
    options = [f"--no-sources-package={name}" for name in outer]
    if any(source.get("workspace") or source.get("editable") for sources in declared.values() for source in sources):
        options.append("--no-editable")
    return options


def _format_constraint(name: str, source: Table) -> str:
    """Return the source of the package ``name`` as a constraint for pip, or "" if pip has no form for it."""
    address = get_text(source, "url")
    if repository := get_text(source, "git"):
        address = f"git+{repository.removeprefix('git+')}@{_get_git_ref(source)}".removesuffix("@")
    if address and (subfolder := get_text(source, "subdirectory")):
        address += f"{'&' if '#' in address else '#'}subdirectory={subfolder}"
    marker = get_text(source, "marker")
    constraint = f"{name} @ {address} ; {marker}" if marker else f"{name} @ {address}"
    return constraint if address.split() == [address] and constraint.isprintable() else ""


def _list_indexes(files: ProjectFiles) -> list[Table]:
    """Return the indexes in which uv searches all packages of a project, in its order."""
    settings = parse_toml(files.texts["uv.toml"]) if "uv.toml" in files.texts else _read_settings(files)
    indexes = (
        *map(as_table, as_list(settings.get("index"))),
        *({"url": address} for address in as_list(settings.get("extra-index-url"))),
        {"url": settings.get("index-url"), "default": True},
    )
    return [index for index in indexes if "://" in get_text(index, "url") and not index.get("explicit")]


def _list_index_options(request: LinkRequest) -> list[str]:
    """Return the options with which uv searches the siblings' own indexes, after those of the project."""
    own = _list_indexes(request.files)
    addresses = {get_text(index, "url") for index in own}
    libraries = (files for stand_in in request.stand_ins for files in (stand_in.package_files, stand_in.library.files))
    of_siblings = {get_text(index, "url"): index for files in libraries for index in _list_indexes(files)}
    added = [index for address, index in of_siblings.items() if address not in addresses]
    if not added:
        return []
    ordered = (*(index for index in own if not index.get("default")), *added)
    # The name chooses the variables that have the index's password.
    return ["--index=" + f"{get_text(index, 'name')}={get_text(index, 'url')}".removeprefix("=") for index in ordered]
