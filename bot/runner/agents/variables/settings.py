"""Finds and parses an agent's own settings on this machine."""

import glob
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from itertools import pairwise
from pathlib import Path

import yaml

from bot.basics.toml import load_toml
from bot.config.lenient_text import decode_for_search
from bot.runner.agents.fence.layouts import VARIABLES_BY_MOVABLE_FOLDER
from bot.runner.agents.profile import AgentLaunchProfile
from bot.system.small_files import read_small_file
from bot.text.file_secrets import read_variables
from bot.text.jsonc import parse_jsonc_object

_FURTHER_PATHS = {
    "~/.config/kilo/*": ("$KILO_CONFIG_DIR/*",),
    "~/.config/opencode/*": ("$OPENCODE_CONFIG_DIR/*",),
    "~/.config/goose/*": (
        "~/.config/goose/custom_providers/*",
        "$APPDATA/Block/goose/config/*",
        "$APPDATA/Block/goose/config/custom_providers/*",
    ),
}
"""Where else the agent with one of these ``agent_paths`` has settings."""
_VARIABLES_BY_PATH = {"~/.config/kilo/*": "KILO_CONFIG_CONTENT", "~/.config/opencode/*": "OPENCODE_CONFIG_CONTENT"}
"""The variable that holds further settings of the agent with one of these ``agent_paths``."""
_PARSE_ERRORS = (OSError, ValueError, RuntimeError, yaml.YAMLError)


def list_settings_files(profile: AgentLaunchProfile, environment: Mapping[str, str]) -> list[Path]:
    """List the existing files that the ``agent_paths`` of ``profile`` name, without the contents of folders."""
    variables = {**environment, **profile.environment}
    paths = (*profile.agent_paths.read, *profile.agent_paths.write)
    further = (other for path in paths for other in _FURTHER_PATHS.get(path, ()))
    patterns = filter(None, (_locate_pattern(path, profile, variables) for path in (*paths, *further)))
    found = (Path(name) for pattern in patterns for name in sorted(glob.glob(pattern, include_hidden=True)))  # noqa: PTH207
    return [path for path in dict.fromkeys(found) if path.is_absolute() and path.is_file()]


def read_agent_settings(profile: AgentLaunchProfile, environment: Mapping[str, str]) -> Iterator[object]:
    """Yield the parsed settings in the agent's files, variables and options. The agent complains of broken ones."""
    for path in list_settings_files(profile, environment):
        # A variable may name a file without a suffix.
        if parse := _PARSERS_BY_SUFFIX.get(".env" if path.name == ".env" else path.suffix.lower()):
            with suppress(*_PARSE_ERRORS):
                # No agent starts with a file that is no text, but the keys that it names must still be kept from tests.
                yield parse(decode_for_search(read_small_file(path)))
    variables = {**environment, **profile.environment}
    for name in filter(None, map(_VARIABLES_BY_PATH.get, profile.agent_paths.read)):
        with suppress(ValueError):
            yield parse_jsonc_object(variables.get(name, ""))
    for option, assignment in pairwise((*profile.command, *profile.arguments)):
        setting, has_value, value = assignment.partition("=")
        if has_value and option in ("-c", "--config") and Path(profile.command[0]).stem == "codex":
            yield {setting.rpartition(".")[2]: value.strip("\"' ")}


def _locate_pattern(path: str, profile: AgentLaunchProfile, variables: Mapping[str, str]) -> str:
    """Return ``path`` as a pattern for the whole path, or an empty text if its variable is not set."""
    home = variables.get("USERPROFILE") or variables.get("HOME", "")
    folders = {f"~/{folder}": variables.get(name, "") for folder, name in VARIABLES_BY_MOVABLE_FOLDER.items()}
    folders = {start: folder for start, folder in folders.items() if folder}
    folders |= {"~": home, "{profiles}": str(profile.profiles_folder)}
    if path.startswith("$"):
        start = path.partition("/")[0]
        folders[start] = variables.get(start[1:], "").replace("{profiles}", str(profile.profiles_folder))
        if folders[start].startswith(("~/", "~\\")):
            folders[start] = home + folders[start][1:]
    for start, folder in folders.items():
        if path == start or path.startswith(f"{start}/"):
            return folder and glob.escape(folder) + path.removeprefix(start)
    return path


def _parse_env_file(text: str) -> object:
    return {"env": read_variables(text)}


_PARSERS_BY_SUFFIX: dict[str, Callable[[str], object]] = {
    "": parse_jsonc_object,
    ".json": parse_jsonc_object,
    ".jsonc": parse_jsonc_object,
    ".toml": load_toml,
    ".yml": yaml.safe_load,
    ".yaml": yaml.safe_load,
    ".env": _parse_env_file,
}
