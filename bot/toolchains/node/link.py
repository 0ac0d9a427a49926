"""Prepares the link of npm and pnpm, which the script ``link.cjs`` carries out."""

import json
import re
from collections.abc import Callable, Iterable, Mapping, Sequence

from msgspec.structs import asdict

from bot.toolchains.node.link_builds import prepare_build_steps
from bot.toolchains.node.link_sources import choose_build_registries, list_named_sources
from bot.toolchains.node.options import IGNORE_SCRIPTS, list_link_options
from bot.toolchains.node.package_json import read_manifest
from bot.toolchains.node.shipped_scripts import read_shipped_script
from bot.toolchains.node.specifiers import VERSION_PATTERN
from bot.toolchains.project_command import Command
from bot.toolchains.sources import Source, may_lose_any
from bot.toolchains.toolchain import (
    LINKS_FOLDER,
    Build,
    Link,
    LinkRequest,
    Pin,
    Toolchain,
    UnmergedLibrary,
    locate_build,
)
from bot.toolchains.unchecked import Table, as_table, get_text

_SCRIPT = f"{LINKS_FOLDER}/node/link.cjs"
_BUILD_OPTION_PATTERN = re.compile(r"--(ignore-scripts$|(@.*:)?registry=|allow-(git|remote)=)")
_INSTALL_SCRIPTS = {"preinstall", "install", "postinstall", "prepare"}


def prepare_script_link(
    toolchain: Toolchain,
    request: LinkRequest,
    members: Mapping[str, Table],
    *,
    list_exceptions: Callable[[Pin], list[str]],
) -> Link:
    """Return the link that builds each unmerged library, and installs it with the program of ``toolchain``.

    ``members`` are the manifests of the workspace's members. ``list_exceptions`` names the places that keep their own
    version of a package, as the script expects them.
    """
    options = list_link_options(toolchain, request.setup)
    sources = {library.pin.package: list_named_sources(library) for library in request.unmerged_libraries}
    recipes = {
        library.pin.package: _write_recipe(library, request.unmerged_libraries, options, sources[library.pin.package])
        for library in request.unmerged_libraries
    }
    builds = {
        library.pin.package: _prepare_build(library, request.unmerged_libraries, recipes)
        for library in request.unmerged_libraries
    }
    unmerged_libraries = [
        {**recipes[library.pin.package], "exceptions": list_exceptions(library.pin)}
        for library in request.unmerged_libraries
    ]
    of_others = [source for named in sources.values() for source in named if source.packages not in recipes]
    # If the project turns out to have these registries, a check needs no archive.
    only_checks_registries = request.is_like_pins and all(source.address for source in of_others)
    # pnpm would otherwise notice the link before it runs a script, and install the pinned version again.
    variables = {"pnpm_config_verify_deps_before_run": "false"}
    # The project's own scripts may need the unmerged code. An install can only leave out all scripts or none.
    manifests = (read_manifest(request.files), *members.values())
    installs = list(filter(toolchain.is_install_command, request.setup))
    postpones = bool(installs) and IGNORE_SCRIPTS not in options and any(map(_has_install_script, manifests))
    scripts = "postponed" if postpones else "as-usual"
    return Link(
        files=_list_script_files(unmerged_libraries),
        commands=(("node", _SCRIPT, toolchain.name, "no-install" if request.is_like_pins else scripts, *options),),
        variables=variables,
        replaced_setup={command: (*command, IGNORE_SCRIPTS) for command in installs if postpones},
        builds={} if only_checks_registries else builds,
        may_lose_sources=may_lose_any(of_others, request.files),
    )


def _write_recipe(
    library: UnmergedLibrary,
    unmerged_libraries: Sequence[UnmergedLibrary],
    options: Iterable[str],
    sources: Sequence[Source],
) -> Table:
    """Return what the script must know to build ``library``."""
    steps = prepare_build_steps(library, unmerged_libraries)
    return {
        "name": library.pin.package,
        "packageName": get_text(read_manifest(library.package_files), "name"),
        "folder": f"../{library.folder.name}",
        "subfolder": library.pin.folder,
        "installFolder": steps.install_folder,
        "buildFolders": steps.build_folders,
        "needs": steps.needs,
        "options": [option for option in options if _BUILD_OPTION_PATTERN.match(option)],
        "archiveFolder": locate_build(library.pin.package),
        "sources": [asdict(source) for source in sources],
        "buildRegistries": [asdict(source) for source in choose_build_registries(sources)],
    }


def _prepare_build(
    library: UnmergedLibrary, unmerged_libraries: Sequence[UnmergedLibrary], recipes: Mapping[str, Table]
) -> Build:
    needs = prepare_build_steps(library, unmerged_libraries).needs
    return Build(
        files=_list_script_files([recipes[package] for package in (library.pin.package, *needs)]),
        command=("node", _SCRIPT, "build", library.pin.package),
        needs=tuple(needs),
    )


def _list_script_files(unmerged_libraries: Sequence[Table]) -> dict[str, str]:
    return {
        **read_shipped_script(_SCRIPT, "sources.cjs"),
        f"{LINKS_FOLDER}/node/stand-ins.json": json.dumps(unmerged_libraries, indent=2),
    }


def _has_install_script(manifest: Table) -> bool:
    return not _INSTALL_SCRIPTS.isdisjoint(as_table(manifest.get("scripts")))


def build_refusal(message: str) -> tuple[Command, ...]:
    """Return the commands of a link or a move that is impossible. They print ``message``, and fail."""
    return (("node", "--eval", "console.error(process.argv[1]); process.exit(1)", message),)


def is_other_series(version: str, pinned: str) -> bool:
    """Return whether both are versions, and incompatible ones, such as 1.4.0 and 2.0.0, or 0.1.0 and 0.2.0."""
    if not (VERSION_PATTERN.fullmatch(version) and VERSION_PATTERN.fullmatch(pinned)):
        return False
    length = 2 if pinned.startswith("0.") else 1
    return version.split(".")[:length] != pinned.split(".")[:length]
