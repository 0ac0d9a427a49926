"""Refuses to start Kilo or OpenCode without a denial that holds in the user's own terminal.

An agent gets only the variables that its profile names. They are not passed unasked, since they can also hold
secrets and further rights.
"""

import re
from collections.abc import Container, Iterator, Mapping
from contextlib import suppress
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.config.lenient_text import decode_for_search
from bot.runner.agents.profile import AgentLaunchProfile
from bot.system.small_files import read_small_file

_PROGRAMS = ("kilo", "opencode")
_OTHER_ACP_PROGRAMS = ("goose", "qwen")
_DENIAL_PATTERN = re.compile(r"\bdeny\b")


def refuse_left_out_denials(
    profile: AgentLaunchProfile, environment: Mapping[str, str], passed_names: Container[str]
) -> None:
    """Raise Misconfigured if a variable of ``environment`` denies the agent something, and the agent lacks it."""
    for program in _list_possible_programs(profile):
        for variable, settings in _read_settings(program.upper(), environment):
            if variable not in passed_names and _DENIAL_PATTERN.search(settings):
                raise Misconfigured(
                    f"the denials of {variable} would not hold, since the agent does not get that variable: "
                    f"add {variable} to `variables` of the profile {profile.name}, or unset it"
                )


def _list_possible_programs(profile: AgentLaunchProfile) -> tuple[str, ...]:
    """Return which of the two programs ``profile`` may start. An unknown ACP agent may be either."""
    command = " ".join(profile.command).casefold()
    named = tuple(program for program in _PROGRAMS if program in command)
    is_unknown = profile.acp and not named and not any(program in command for program in _OTHER_ACP_PROGRAMS)
    return _PROGRAMS if is_unknown else named


def _read_settings(prefix: str, environment: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield each variable that gives a program settings, with its own text or that of a file which it names."""
    for variable in (f"{prefix}_PERMISSION", f"{prefix}_CONFIG_CONTENT"):
        yield variable, environment.get(variable, "")
    for variable in (f"{prefix}_CONFIG", f"{prefix}_CONFIG_DIR"):
        if location := environment.get(variable):
            with suppress(OSError):
                path = Path(location)
                for file in path.glob("*.json*") if path.is_dir() else [path]:
                    with suppress(OSError):
                        yield variable, decode_for_search(read_small_file(file))
