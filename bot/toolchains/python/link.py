"""Prepares the link of Python packages, which ``link_script.py`` carries out for both uv and pip."""

import json
from collections.abc import Collection, Iterable, Mapping
from importlib import resources
from itertools import pairwise

from msgspec.structs import asdict

from bot.basics.record import Record
from bot.basics.vocabulary import PinKind
from bot.toolchains.project_command import Command
from bot.toolchains.python.link_sources import (
    SourceChoices,
    choose_sources,
    list_index_options,
    list_new_build_requirements,
)
from bot.toolchains.python.requirements import Requirement, parse_version
from bot.toolchains.sources import ALL_PACKAGES, may_lose_any
from bot.toolchains.toolchain import LINKS_FOLDER, Build, Link, LinkRequest, UnmergedLibrary, locate_build

_FOLDER = f"{LINKS_FOLDER}/python"


class PythonEnvironment(Record):
    """Where a project's packages are installed."""

    python: Command
    """The command that starts its Python."""
    uses_uv: bool
    is_in_tree: bool
    """Whether the set-up is known to make it in the working tree. If not, the tests may run with any Python."""


def prepare_python_link(
    request: LinkRequest,
    environment: PythonEnvironment,
    *,
    requirements: Collection[Requirement],
    locked: Iterable[tuple[str, str]],
    install_commands: Iterable[Command],
) -> Link:
    """Return what links the unmerged libraries into ``environment``.

    ``requirements`` are those of the project, and ``locked`` has the name and version of each exact pin.
    """
    pins = {(name, version) for name, version in locked if parse_version(version)}
    linked = {unmerged_library.pin.package for unmerged_library in request.unmerged_libraries}
    sources = choose_sources(request, requirements, uses_uv=environment.uses_uv)
    of_others = [source for named in sources.named.values() for source in named if source.packages not in linked]
    only_checks_indexes = request.is_like_pins and all(source.packages == ALL_PACKAGES for source in of_others)
    installs = _choose_project_installs([*install_commands])
    origins = _describe_origins(request, sources, requirements, dict(sorted(pins)), uses_uv=environment.uses_uv)
    # These are the fields of the script's `LinkSpec`. The script starts programs, so it is never imported.
    spec = {
        "uses_uv": environment.uses_uv,
        "is_in_tree": environment.is_in_tree,
        "siblings": [
            _describe_sibling(unmerged_library, origins, sources, requirements)
            for unmerged_library in request.unmerged_libraries
        ],
        "locked": _list_locked_requirements(pins, linked),
        "install_commands": installs,
        **_describe_sources(request, sources, uses_uv=environment.uses_uv),
        "only_checks_indexes": only_checks_indexes,
    }
    # The variable also reaches an agent that is written in Python, so it is set only where it is needed.
    import_path = {"PYTHONPATH": str(request.tree / _FOLDER / "packages")}
    builds = {package: _prepare_build(origin, environment, installs) for package, origin in origins.items()}
    return Link(
        files=_build_script_files(spec),
        commands=((*environment.python, f"{_FOLDER}/link.py"),),
        variables={} if environment.is_in_tree else import_path,
        builds={} if only_checks_indexes else builds,
        may_lose_sources=may_lose_any(of_others, request.files),
    )


def _describe_origins(
    request: LinkRequest,
    sources: SourceChoices,
    requirements: Collection[Requirement],
    versions: Mapping[str, str],
    *,
    uses_uv: bool,
) -> dict[str, Mapping[str, object]]:
    """Return the fields of the script's ``Origin`` for each unmerged library, by its package."""
    from_indexes = {*versions, *(item.name for item in requirements)}
    from_indexes -= {item.name for item in requirements if item.address}
    return {
        unmerged_library.pin.package: {
            **_describe_location(unmerged_library, versions),
            "sources": [asdict(source) for source in sources.named[unmerged_library.pin.package]],
            "index_options": _list_build_indexes(request, unmerged_library) if uses_uv else [],
            "new_build_requirements": list_new_build_requirements(
                request, unmerged_library, from_indexes, uses_uv=uses_uv
            ),
        }
        for unmerged_library in request.unmerged_libraries
    }


def _describe_sibling(
    unmerged_library: UnmergedLibrary,
    origins: Mapping[str, Mapping[str, object]],
    sources: SourceChoices,
    requirements: Iterable[Requirement],
) -> dict[str, object]:
    """Return the fields of the script's ``Sibling``."""
    return {
        **origins[unmerged_library.pin.package],
        "extras": _list_extras(unmerged_library, requirements),
        "has_new_sources": unmerged_library.pin.package in sources.siblings_to_read,
    }


def _describe_sources(request: LinkRequest, sources: SourceChoices, *, uses_uv: bool) -> dict[str, list[str]]:
    """Return those fields of the script's ``LinkSpec`` that say where the installer may get packages."""
    adds_indexes = uses_uv and not request.is_like_pins
    return {
        "sourced": sorted(sources.sourced),
        "index_options": list_index_options(request.files, request.unmerged_libraries) if adds_indexes else [],
        "source_options": sources.options,
        "source_constraints": sources.constraints,
        "held": sorted(sources.held),
    }


def _list_locked_requirements(pins: Collection[tuple[str, str]], linked: Collection[str]) -> list[str]:
    """List an exact requirement for each package that has only one version among ``pins``, and is not ``linked``."""
    names = [name for name, _ in pins if name not in linked]
    return [f"{name}=={version}" for name, version in sorted(pins) if names.count(name) == 1]


def _build_script_files(spec: Mapping[str, object]) -> dict[str, str]:
    """Return the copy of the script and the ``spec`` that it reads, by their paths from the working tree."""
    script = resources.files(__package__).joinpath("link_script.py").read_text("utf-8")
    return {f"{_FOLDER}/link.py": script, f"{_FOLDER}/plan.json": json.dumps(spec)}


def _describe_location(unmerged_library: UnmergedLibrary, versions: Mapping[str, str]) -> dict[str, str]:
    """Return those fields of the script's ``Origin`` that say where the sibling and its wheel are."""
    pin = unmerged_library.pin
    has_version = pin.kind is PinKind.RELEASE and parse_version(pin.current)
    return {
        "folder": f"../{unmerged_library.folder.name}",
        "subfolder": pin.folder,
        "version": pin.current if has_version else versions.get(pin.package, "0.0.0"),
        "build_folder": locate_build(pin.package),
    }


def _list_build_indexes(request: LinkRequest, unmerged_library: UnmergedLibrary) -> list[str]:
    # The project's installer builds a git pin itself. A release comes built.
    is_built_by_project = request.is_like_pins and unmerged_library.pin.kind is PinKind.COMMIT
    return [] if is_built_by_project else list_index_options(request.files, [unmerged_library])


def _prepare_build(origin: Mapping[str, object], environment: PythonEnvironment, installs: list[Command]) -> Build:
    python = environment.python
    if python[:2] == ("uv", "run") and "--no-project" not in python:
        # This makes the environment that `uv sync` would make, and installs nothing.
        words = [part for command in installs for word in command for part in word.split("=", 1)]
        chosen = [f"--python={value}" for option, value in pairwise(words) if option in ("--python", "-p")]
        python = ("uv", "run", "--no-sync", *chosen[-1:], "python")
    spec = {"origin": origin, "uses_uv": environment.uses_uv, "install_commands": installs}
    return Build(
        files=_build_script_files(spec),
        command=(*python, f"{_FOLDER}/link.py", "build", str(origin["folder"])),
    )


def _choose_project_installs(commands: list[Command]) -> list[Command]:
    """Return the commands that install from the project's files. Another one may have an index for one package."""
    starts = (".", "-r", "-e", "--requirement", "--editable", "sync")
    return [command for command in commands if any(word.startswith(starts) for word in command[1:])] or commands


def _list_extras(unmerged_library: UnmergedLibrary, requirements: Iterable[Requirement]) -> list[str]:
    of_unmerged_library = (item for item in requirements if item.package == unmerged_library.pin.package)
    return sorted({extra for requirement in of_unmerged_library for extra in requirement.extras})
