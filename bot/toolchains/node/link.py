"""Plans the link of npm and pnpm, which the script ``link.cjs`` carries out."""

import json
from collections.abc import Callable
from importlib import resources

from bot.toolchains.node.package_json import MANIFEST, parse_json
from bot.toolchains.node.specifiers import VERSION_PATTERN
from bot.toolchains.toolchain import LINKS_FOLDER, Command, Link, LinkRequest, Pin, Toolchain
from bot.toolchains.unchecked import as_table

_SCRIPT = f"{LINKS_FOLDER}/node/link.cjs"
_INSTALL_SCRIPTS = {"preinstall", "install", "postinstall", "prepare"}
_RUN_POSTPONED_SCRIPTS: dict[str, tuple[Command, ...]] = {
    "npm": (("npm", "rebuild"), ("npm", "run", "--if-present", "prepare")),
    # The link's own `pnpm install` runs them. `pnpm rebuild` would install the pinned versions again.
    "pnpm": (),
}


def plan_script_link(
    toolchain: Toolchain, request: LinkRequest, list_exceptions: Callable[[Pin], list[str]]
) -> Link:
    """Return the link that builds each stand-in, and installs it with the program of ``toolchain``.

    ``list_exceptions`` names the places that keep their own version of a package, as the script expects them.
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
    installs = _list_installs_that_build(toolchain, request)
    return Link(
        files=files,
        commands=(("node", _SCRIPT, toolchain.name),),
        variables=variables,
        replaced_setup={command: (*command, "--ignore-scripts") for command in installs},
        postponed_setup=_RUN_POSTPONED_SCRIPTS[toolchain.name] if installs else (),
    )


def _list_installs_that_build(toolchain: Toolchain, request: LinkRequest) -> list[Command]:
    """List the set-up commands that run a script of the project itself, which may need the stand-ins' code."""
    scripts = as_table(parse_json(request.files.texts.get(MANIFEST, "")).get("scripts"))
    if _INSTALL_SCRIPTS.isdisjoint(scripts):
        return []
    installs = filter(toolchain.is_install_command, request.setup)
    return [command for command in installs if "--ignore-scripts" not in command]


def is_other_series(version: str, pinned: str) -> bool:
    """Return whether both are versions, and incompatible ones, such as 1.4.0 and 2.0.0, or 0.1.0 and 0.2.0."""
    if not (VERSION_PATTERN.fullmatch(version) and VERSION_PATTERN.fullmatch(pinned)):
        return False
    length = 2 if pinned.startswith("0.") else 1
    return version.split(".")[:length] != pinned.split(".")[:length]
