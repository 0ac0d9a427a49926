"""Finds the runner's folder. Commands that start no runner need it too, so this is quick to import."""

import re
from collections.abc import Mapping
from pathlib import Path
from urllib.parse import urlsplit

from bot.basics.errors import Misconfigured
from bot.cli.client.running_demo import DEMO_RUNNER_FOLDER, is_demo
from bot.config.variables import GITHUB_API, read_variables_with_defaults
from bot.runner.folder import Folder
from bot.system.places import get_state_folder


def locate_runner_folder(environment: Mapping[str, str], chosen_path: Path | None) -> Folder:
    """Return the runner's folder for clones, workspaces and logs: ``chosen_path``, or one in the user's state folder.

    Each GitHub server has its own default folder, since the ids of repositories repeat across servers.
    The runner of a demo has its folder in that of the demo.
    """
    if chosen_path is not None:
        return Folder(chosen_path.absolute())
    if is_demo(environment):
        return Folder(Path(environment["ECOS_DATA_DIR"], DEMO_RUNNER_FOLDER))
    api = read_variables_with_defaults(environment)["ECOS_GITHUB_API_URL"].rstrip("/")
    host_suffix = "" if api == GITHUB_API else re.sub(r"[^\w.]+", "-", f"-{urlsplit(api).netloc}")
    try:
        return Folder(get_state_folder(environment) / "ecos" / f"run{host_suffix}")
    except OSError as error:
        raise Misconfigured(f"{error}: name a folder for workspaces with --folder") from None
