"""Reads the files of an agent's own settings and sign-in for their secrets."""

import errno
import re
from collections.abc import Mapping
from copy import replace
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.config.lenient_text import decode_leniently
from bot.config.plain_text import NotTextError
from bot.runner.agents.local_sources import locate_file
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import SharedPaths
from bot.runner.agents.secret_files import SETTINGS_SUFFIX_PATTERN, read_secret_file
from bot.runner.agents.variables.settings import list_settings_files

MAX_SETTINGS_BYTES = 16 * 2**20
_SETTINGS_NAME = re.compile(rf"{SETTINGS_SUFFIX_PATTERN}(?:$|\.)|\.(?:key|pem)$|^\.?[^.]+$", re.IGNORECASE)
"""Matches the files of a folder that may be settings. In code, ``apiKey: options.apiKey`` would seem to be a key."""
_NAME_WITHOUT_KEYS = re.compile(r"\.md$|(?<![a-z])(?:lock|cache|history)(?![a-z])", re.IGNORECASE)
"""Matches instructions, and files whose hashes and words a repository may well share."""
_FILE_REFERENCE = re.compile(r'\{file:([^}"\n\0]+)\}')
"""Matches how the settings of Kilo and OpenCode take a key from another file."""


def read_settings_for_secrets(profile: AgentLaunchProfile, environment: Mapping[str, str]) -> dict[Path, str]:
    """Read the settings of the agent of ``profile``. Return each file, with the reason if it cannot be read whole."""
    paths = _list_files_with_secrets(profile, environment)
    problems: dict[Path, str] = {}
    while paths:
        path = paths.pop()
        if path in problems or _NAME_WITHOUT_KEYS.search(path.name):
            continue
        problems[path] = ""
        try:
            data = read_secret_file(path, MAX_SETTINGS_BYTES) if path.is_file() else b""
        except NotTextError as error:
            problems[path] = str(error)
        except OSError as error:  # After any other error, the agent cannot read the file either.
            if error.errno == errno.EFBIG:
                problems[path] = f"{error.strerror}: move it out of the agent's settings"
        else:
            references = _FILE_REFERENCE.findall(decode_leniently(data))
            paths += ((path.parent / locate_file(name, profile, environment)).resolve() for name in references)
    return problems


def refuse_unreadable_settings(profile: AgentLaunchProfile, environment: Mapping[str, str]) -> None:
    """Raise Misconfigured if the agent has settings whose secrets cannot be known."""
    for path, problem in read_settings_for_secrets(profile, environment).items():
        if problem:
            raise Misconfigured(f"the agent does not start, since {path} cannot be read for its secrets: {problem}")


def _list_files_with_secrets(profile: AgentLaunchProfile, environment: Mapping[str, str]) -> list[Path]:
    """List the files that ``agent_paths`` name singly, and the settings in their folders and those just below."""
    patterns = (*profile.agent_paths.read, *profile.agent_paths.write)
    with_contents = SharedPaths(read=(*patterns, *(f"{pattern}/*" for pattern in patterns)))
    paths = list_settings_files(replace(profile, agent_paths=with_contents), environment)
    single_names = {Path(pattern).name for pattern in patterns}
    return [path for path in paths if path.name in single_names or _SETTINGS_NAME.search(path.name)]
