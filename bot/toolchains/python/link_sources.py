"""Decides how a link of Python packages honours the sources that a wheel lacks, such as ``[tool.uv.sources]``."""

import posixpath
from collections.abc import Collection, Iterable, Mapping
from pathlib import PureWindowsPath

from msgspec import Struct, field

from bot.basics.vocabulary import PinKind
from bot.toolchains.python.build_requirements import list_unusual_build_requirements
from bot.toolchains.python.named_sources import list_named_sources
from bot.toolchains.python.pins import find_released_packages, list_passed_requirements
from bot.toolchains.python.requirements import GIT_REF_KEYS, Requirement, normalize_name
from bot.toolchains.sources import Source
from bot.toolchains.toolchain import LinkRequest, ProjectFiles, UnmergedLibrary
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, parse_toml


class SourceChoices(Struct):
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
    named: dict[str, list[Source]] = field(default_factory=dict)
    """All sources of each sibling, by its package. The script finds out which of them the installer gets."""


def choose_sources(request: LinkRequest, requirements: Collection[Requirement], *, uses_uv: bool) -> SourceChoices:
    """Return how the link honours the sources of the project, whose ``requirements`` are given, and of its siblings."""
    known = {(item.name, item.address, item.wanted) for item in requirements if item.address}
    linked = {unmerged_library.pin.package for unmerged_library in request.unmerged_libraries}
    spec = SourceChoices(held=set(_read_sources(request.files)))
    for unmerged_library in request.unmerged_libraries:
        spec.named[unmerged_library.pin.package] = list_named_sources(
            unmerged_library, linked | {name for name, _, _ in known}
        )
        declared = {name: item for name, item in _read_package_sources(unmerged_library).items() if name not in linked}
        usable = _list_usable_sources(request, unmerged_library, uses_uv=uses_uv)
        for name, sources in declared.items():
            is_known = all((name, get_text(source, "git"), _get_git_ref(source)) in known for source in sources)
            if is_known or name not in usable:
                spec.held.add(name)
            elif uses_uv and not any(map(_is_outside_repository, sources)):
                spec.sourced.add(name)
                spec.siblings_to_read.add(unmerged_library.pin.package)
            elif not uses_uv and all(constraints := [_format_constraint(name, source) for source in sources]):
                spec.sourced.add(name)
                spec.constraints += constraints
            else:
                spec.held.add(name)
        if unmerged_library.pin.package in spec.siblings_to_read:
            spec.options += (option for option in _list_source_options(declared) if option not in spec.options)
    spec.held -= spec.sourced | linked
    return spec


def list_new_build_requirements(
    request: LinkRequest, unmerged_library: UnmergedLibrary, from_indexes: Iterable[str], *, uses_uv: bool
) -> list[str]:
    """List what the build of ``unmerged_library`` asks the indexes for, unless it is in ``from_indexes`` too."""
    trusted = set(from_indexes) - _read_sources(request.files).keys()
    if uses_uv and not _ignores_sources(request.files):
        trusted |= _read_package_sources(unmerged_library).keys()
    return sorted(list_unusual_build_requirements(unmerged_library) - trusted)


def list_index_options(project: ProjectFiles, unmerged_libraries: Iterable[UnmergedLibrary]) -> list[str]:
    """Return the options that name the siblings' own indexes in uv's order, unless the project has them all."""
    own = {get_text(index, "url"): index for index in _list_indexes(project)}
    libraries = (
        files
        for unmerged_library in unmerged_libraries
        for files in (unmerged_library.package_files, unmerged_library.library.files)
    )
    of_siblings = {get_text(index, "url"): index for files in libraries for index in _list_indexes(files)}
    if of_siblings.keys() <= own.keys():
        return []
    options = []
    for address, index in sorted(of_siblings.items(), key=lambda pair: bool(pair[1].get("default"))):
        # The name chooses the variables that have the index's password.
        named = f"{get_text(own.get(address, index), 'name')}={address}".removeprefix("=")
        options.append(f"--default-index={named}" if index.get("default") else f"--index={named}")
    return options


def _list_usable_sources(request: LinkRequest, unmerged_library: UnmergedLibrary, *, uses_uv: bool) -> set[str]:
    """Return the packages for which the installer can follow the ``[tool.uv.sources]`` of ``unmerged_library``."""
    # A release has no sources, and of a commit only uv reads them.
    if request.is_like_pins and not (uses_uv and unmerged_library.pin.kind is PinKind.COMMIT):
        return set()
    if not uses_uv:
        return set(_read_package_sources(unmerged_library))
    if _ignores_sources(request.files):
        return set()
    # uv ignores the source of a package that only a dependency requires.
    files = unmerged_library.library.files
    folders = {unmerged_library.pin.folder, *find_released_packages(files).values()}
    return {item.name for folder in folders for item in list_passed_requirements(files, folder)}


def _ignores_sources(files: ProjectFiles) -> bool:
    tables = (_read_settings(files), parse_toml(files.texts.get("uv.toml", "")))
    return any(key.startswith("no-sources") for table in tables for key in (*table, *as_table(table, "pip")))


def _read_settings(files: ProjectFiles) -> Table:
    return as_table(parse_toml(files.texts.get("pyproject.toml", "")), "tool", "uv")


def _read_sources(files: ProjectFiles) -> dict[str, list[Table]]:
    """Return the sources of each package. It has several if they differ by environment."""
    return {
        normalize_name(name): [as_table(source) for source in as_list(value) or [value]]
        for name, value in as_table(_read_settings(files), "sources").items()
        if normalize_name(name)
    }


def _read_package_sources(unmerged_library: UnmergedLibrary) -> dict[str, list[Table]]:
    """Return the sources of an unmerged library and its workspace. Each path starts at its repository's root."""
    files = unmerged_library.library.files
    sources = _read_sources(files) if "workspace" in _read_settings(files) else {}
    for name, own in _read_sources(unmerged_library.package_files).items():
        sources[name] = [
            {**source, "path": posixpath.join(unmerged_library.pin.folder, get_text(source, "path"))} for source in own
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
    """Return the indexes in which uv searches all packages of a project, in the order of its settings."""
    settings = parse_toml(files.texts["uv.toml"]) if "uv.toml" in files.texts else _read_settings(files)
    indexes = (
        *map(as_table, as_list(settings.get("index"))),
        *({"url": address} for address in as_list(settings.get("extra-index-url"))),
        {"url": settings.get("index-url"), "default": True},
    )
    searched = (index for index in indexes if not index.get("explicit") and index.get("format") != "flat")
    return [index for index in searched if "://" in get_text(index, "url")]
