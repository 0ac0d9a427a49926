"""Plans the link of npm and pnpm, which the script ``link.cjs`` carries out."""

import json
import re
from collections.abc import Callable, Iterable, Mapping, Sequence

from bot.toolchains.node.link_builds import plan_build_steps
from bot.toolchains.node.link_sources import list_new_dependencies, list_redirected_packages
from bot.toolchains.node.options import IGNORE_SCRIPTS, list_link_options
from bot.toolchains.node.package_json import list_declared, read_manifest
from bot.toolchains.node.shipped_scripts import read_shipped_script
from bot.toolchains.node.specifiers import VERSION_PATTERN, is_range
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import LINKS_FOLDER, Build, Link, LinkRequest, Pin, StandIn, Toolchain, locate_build
from bot.toolchains.unchecked import Table, as_table, get_text

_SCRIPT = f"{LINKS_FOLDER}/node/link.cjs"
_BUILD_OPTION_PATTERN = re.compile(r"--(ignore-scripts$|(@.*:)?registry=)")
_INSTALL_SCRIPTS = {"preinstall", "install", "postinstall", "prepare"}


def plan_script_link(
    toolchain: Toolchain,
    request: LinkRequest,
    members: Mapping[str, Table],
    *,
    locked: Iterable[tuple[str, str]],
    list_exceptions: Callable[[Pin], list[str]],
) -> Link:
    """Return the link that builds each stand-in, and installs it with the program of ``toolchain``.

    ``members`` are the manifests of the workspace's members, and ``locked`` has the name and specifier of each locked
    package. ``list_exceptions`` names the places that keep their own version of a package, as the script expects them.
    """
    options = list_link_options(toolchain, request.setup)
    declared = list_declared(request.files, members)
    known = {name for name, specifier in (*declared, *locked) if is_range(specifier)}
    known |= {stand_in.pin.package for stand_in in request.stand_ins}
    new_dependencies = {
        stand_in.pin.package: list_new_dependencies(stand_in.package_files, known, dict(declared))
        for stand_in in request.stand_ins
    }
    refusals = {
        stand_in.pin.package: refusal
        for stand_in in request.stand_ins
        if (refusal := _refuse_lost_sources(stand_in, new_dependencies[stand_in.pin.package]))
    }
    builds = {
        stand_in.pin.package: _plan_build(stand_in, request.stand_ins, options, refusals)
        for stand_in in request.stand_ins
    }
    if refusals:
        return Link(commands=(next(iter(refusals.values())),), builds=builds)
    stand_ins = [
        {
            **_write_recipe(stand_in, request.stand_ins, options),
            "exceptions": list_exceptions(stand_in.pin),
            "newDependencies": new_dependencies[stand_in.pin.package],
        }
        for stand_in in request.stand_ins
    ]
    # pnpm would otherwise notice the link before it runs a script, and install the pinned version again.
    variables = {"pnpm_config_verify_deps_before_run": "false"}
    # The project's own scripts may need the stand-ins' code. An install can only leave out all scripts or none.
    manifests = (read_manifest(request.files), *members.values())
    installs = list(filter(toolchain.is_install_command, request.setup))
    postpones = bool(installs) and IGNORE_SCRIPTS not in options and any(map(_has_install_script, manifests))
    scripts = "postponed" if postpones else "as-usual"
    return Link(
        files=_list_script_files(stand_ins),
        commands=(("node", _SCRIPT, toolchain.name, scripts, *options),),
        variables=variables,
        replaced_setup={command: (*command, IGNORE_SCRIPTS) for command in installs if postpones},
        builds=builds,
    )


def _write_recipe(stand_in: StandIn, stand_ins: Sequence[StandIn], options: Iterable[str]) -> Table:
    """Return what the script must know to build ``stand_in``."""
    steps = plan_build_steps(stand_in, stand_ins)
    return {
        "name": stand_in.pin.package,
        "packageName": get_text(read_manifest(stand_in.package_files), "name"),
        "folder": f"../{stand_in.folder.name}",
        "subfolder": stand_in.pin.folder,
        "installFolder": steps.install_folder,
        "buildFolders": steps.build_folders,
        "needs": steps.needs,
        "options": [option for option in options if _BUILD_OPTION_PATTERN.match(option)],
        "archiveFolder": locate_build(stand_in.pin.package),
    }


def _plan_build(
    stand_in: StandIn, stand_ins: Sequence[StandIn], options: Sequence[str], refusals: Mapping[str, Command]
) -> Build:
    """Return the build of ``stand_in``. It installs other stand-ins, whose dependencies must keep their sources too."""
    needs = plan_build_steps(stand_in, stand_ins).needs
    if refused := [package for package in needs if package in refusals]:
        return Build(files={}, command=refusals[refused[0]])
    declared = dict(list_declared(stand_in.package_files, {}))
    known = {*needs, *(name for name in declared if is_range(declared[name]))}
    others = (
        {
            **_write_recipe(other, stand_ins, options),
            "newDependencies": list_new_dependencies(other.package_files, known, declared),
        }
        for other in sorted(stand_ins, key=lambda other: other.pin.package)
        if other.pin.package in needs
    )
    return Build(
        files=_list_script_files([_write_recipe(stand_in, stand_ins, options), *others]),
        command=("node", _SCRIPT, "build", stand_in.pin.package),
        needs=tuple(needs),
    )


def _refuse_lost_sources(stand_in: StandIn, new_dependencies: Iterable[str]) -> Command:
    """Return a command that fails if the archive of ``stand_in`` would bring a namesake from the registry."""
    redirected = list_redirected_packages(stand_in.library.files) | list_redirected_packages(stand_in.package_files)
    lost = redirected.intersection(new_dependencies)
    if not lost:
        return ()
    [command] = build_refusal(
        f"ecos cannot link {stand_in.pin.package}, since it would get {', '.join(sorted(lost))} from the "
        "registry, and not from its own workspace, override or development dependency. Give the address "
        "among its dependencies, or publish the package and let this project require it."
    )
    return command


def _list_script_files(stand_ins: Sequence[Table]) -> dict[str, str]:
    return {
        **read_shipped_script(_SCRIPT),
        f"{LINKS_FOLDER}/node/stand-ins.json": json.dumps(stand_ins, indent=2),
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
