"""Plans the link of Python packages, which ``link_script.py`` carries out for both uv and pip."""

import json
from collections.abc import Collection, Iterable
from dataclasses import dataclass

from bot.toolchains.project_command import Command
from bot.toolchains.python.link_sources import list_redirected_packages, plan_sources
from bot.toolchains.python.requirements import Requirement, parse_version
from bot.toolchains.toolchain import LINKS_FOLDER, Link, LinkRequest, StandIn

_FOLDER = f"{LINKS_FOLDER}/python"


@dataclass(frozen=True, slots=True)
class PythonEnvironment:
    """Where a project's packages are installed."""

    python: Command
    """The command that starts its Python."""
    uses_uv: bool
    is_in_tree: bool
    """Whether the set-up is known to make it in the working tree. If not, the tests may run with any Python."""


def plan_python_link(
    request: LinkRequest,
    environment: PythonEnvironment,
    *,
    requirements: Collection[Requirement],
    locked: Iterable[tuple[str, str]],
    install_commands: Iterable[Command],
) -> Link:
    """Return what links the stand-ins into ``environment``.

    ``requirements`` are those of the project, and ``locked`` has the name and version of each exact pin.
    """
    from importlib import resources  # noqa: PLC0415 it takes long to import

    pins = {(name, version) for name, version in locked if parse_version(version)}
    versions = dict(sorted(pins))
    linked = {stand_in.pin.package for stand_in in request.stand_ins}
    names = [name for name, _ in pins if name not in linked]
    sources = plan_sources(request, requirements, uses_uv=environment.uses_uv)
    # These are the fields of the script's `LinkPlan`. The script starts programs, so it is never imported.
    plan = {
        "uses_uv": environment.uses_uv,
        "is_in_tree": environment.is_in_tree,
        "siblings": [
            {
                "folder": f"../{stand_in.folder.name}",
                "extras": _list_extras(stand_in, requirements),
                "version": versions.get(stand_in.pin.package, "0.0.0"),
                "has_new_sources": stand_in.pin.package in sources.siblings_to_read,
                "redirected": list_redirected_packages(stand_in.library.files),
            }
            for stand_in in request.stand_ins
        ],
        "locked": [f"{name}=={versions[name]}" for name in versions if names.count(name) == 1],
        "install_commands": _choose_project_installs([*install_commands]),
        "sourced": sorted(sources.sourced),
        "source_options": sources.options,
        "source_constraints": sources.constraints,
        "held": sorted(sources.held),
    }
    script = resources.files(__package__).joinpath("link_script.py").read_text("utf-8")
    # The variable also reaches an agent that is written in Python, so it is set only where it is needed.
    import_path = {"PYTHONPATH": str(request.tree / _FOLDER / "packages")}
    return Link(
        files={f"{_FOLDER}/link.py": script, f"{_FOLDER}/plan.json": json.dumps(plan)},
        commands=((*environment.python, f"{_FOLDER}/link.py"),),
        variables={} if environment.is_in_tree else import_path,
    )


def _choose_project_installs(commands: list[Command]) -> list[Command]:
    """Return the commands that install from the project's files. Another one may have an index for one package."""
    starts = (".", "-r", "-e", "--requirement", "--editable", "sync")
    return [command for command in commands if any(word.startswith(starts) for word in command[1:])] or commands


def _list_extras(stand_in: StandIn, requirements: Iterable[Requirement]) -> list[str]:
    of_stand_in = (item for item in requirements if item.package == stand_in.pin.package)
    return sorted({extra for requirement in of_stand_in for extra in requirement.extras})
