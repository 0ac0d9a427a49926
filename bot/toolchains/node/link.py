"""Plans the link of npm and pnpm, which the script ``link.cjs`` carries out."""

import json
from collections.abc import Callable, Iterable
from importlib import resources

from bot.toolchains.node.options import IGNORE_SCRIPTS, list_link_options
from bot.toolchains.node.package_json import read_manifest
from bot.toolchains.node.specifiers import VERSION_PATTERN
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import LINKS_FOLDER, Link, LinkRequest, Pin, Toolchain
from bot.toolchains.unchecked import Table, as_table

_SCRIPT = f"{LINKS_FOLDER}/node/link.cjs"
_INSTALL_SCRIPTS = {"preinstall", "install", "postinstall", "prepare"}


def plan_script_link(
    toolchain: Toolchain, request: LinkRequest, members: Iterable[Table], list_exceptions: Callable[[Pin], list[str]]
) -> Link:
    """Return the link that builds each stand-in, and installs it with the program of ``toolchain``.

    ``members`` are the manifests of the workspace's members. ``list_exceptions`` names the places that keep
    their own version of a package, as the script expects them.
    """
    stand_ins = [
        {
            "name": stand_in.pin.package,
            "folder": str(stand_in.folder),
            "commit": stand_in.commit,
            "exceptions": list_exceptions(stand_in.pin),
        }
        for stand_in in request.stand_ins
    ]
    files = {
        _SCRIPT: resources.files(__package__).joinpath("link.cjs").read_text("utf-8"),
        f"{LINKS_FOLDER}/node/stand-ins.json": json.dumps(stand_ins, indent=2),
    }
    # pnpm would otherwise notice the link before it runs a script, and install the pinned version again.
    variables = {"pnpm_config_verify_deps_before_run": "false"}
    options = list_link_options(toolchain, request.setup)
    # The project's own scripts may need the stand-ins' code. An install can only leave out all scripts or none.
    manifests = (read_manifest(request.files), *members)
    installs = list(filter(toolchain.is_install_command, request.setup))
    postpones = bool(installs) and IGNORE_SCRIPTS not in options and any(map(_has_install_script, manifests))
    scripts = "postponed" if postpones else "as-usual"
    return Link(
        files=files,
        commands=(("node", _SCRIPT, toolchain.name, scripts, *options),),
        variables=variables,
        replaced_setup={command: (*command, IGNORE_SCRIPTS) for command in installs if postpones},
    )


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
