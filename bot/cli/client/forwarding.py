"""Has the running bot answer a read-only command, since it has the code and the state in memory.

Loading both takes a new process longer than most answers do. The bot runs the same command, and sends back what that
printed. If the bot is stopped, or does not finish the command for any reason, this process runs it.
"""

import os
import shutil
import sys
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import TypedDict, cast

from bot import __version__
from bot.basics.errors import EcosError
from bot.cli.client.checkout import BARE_NUMBER_PATTERN, find_checkout_name
from bot.cli.client.loopback import send_operator_request
from bot.config.folder import get_bot_address_path
from bot.config.variables import get_data_dir
from bot.system.terminal import get_program_name, understands_escape_codes

FORWARDED_COMMANDS = ("status", "ready", "brief", "why", "graph", "plan")
TIMEOUT_SECONDS = 5
"""The time to wait for the bot, which may be frozen."""
PLAN_TIMEOUT_SECONDS = 20
"""The same for ``ecos plan``, for which the bot waits up to 15 s for GitHub."""
_FORWARDED_VARIABLES = ("ECOS_GITHUB_API_URL", "ECOS_REQUEST_DEADLINE", "HOME", "XDG_STATE_HOME", "NO_COLOR")
"""The variables that these commands read. None is a secret."""
_VARIABLES_OF_OTHER_CALLERS = ("ECOS_URL", "ECOS_TOKEN", "ECOS_CLAIM")
"""With one of these, the caller is an agent or means another bot, and must not act as this bot's operator."""
_VARIABLES_OF_RICH = ("FORCE_COLOR", "TTY_COMPATIBLE")


class CommandRequest(TypedDict):
    """A command, with all that it would otherwise learn from its own process."""

    words: list[str]
    setting: list[str]
    """The caller's result of :func:`describe_setting`."""
    variables: dict[str, str]
    checkout: str
    is_stdout_terminal: bool
    is_stderr_terminal: bool
    columns: int
    lines: int


class CommandOutput(TypedDict):
    writes: list[tuple[bool, str]]
    """Each printed text in order, after whether it is for standard error."""
    exit_code: int


def describe_setting(environment: Mapping[str, str]) -> list[str]:
    """Return what must be the same in the bot and its caller for a command to print the same in both.

    The copy of a data folder has the address and the token of the original's bot, so the folder is part of it.
    """
    folder = os.path.realpath(get_data_dir(environment))
    return [__version__, folder, get_program_name(), *time.tzname, str(time.timezone)]


def is_forwardable(words: Sequence[str]) -> bool:
    return bool(words) and words[0] in FORWARDED_COMMANDS and not {"-h", "--help"} & {*words}


def forward_command(words: Sequence[str], environment: Mapping[str, str]) -> int | None:
    """Print the bot's answer to a command and return its exit code, or return None if this process must run it."""
    if any(environment.get(name) for name in _VARIABLES_OF_OTHER_CALLERS) or not _has_ordinary_output():
        return None
    if not os.path.exists(get_bot_address_path(get_data_dir(environment))):  # noqa: PTH110 it raises nothing
        return None
    timeout = PLAN_TIMEOUT_SECONDS if words[0] == "plan" else TIMEOUT_SECONDS
    output = None
    with suppress(EcosError, UnicodeError):  # The command itself says what is wrong.
        request = _build_request(words, environment)
        answer = send_operator_request(environment, request, timeout, path="/terminal")
        output = cast("CommandOutput", answer)
    if not output:
        return None
    for is_for_stderr, text in output["writes"]:
        stream = sys.stderr if is_for_stderr else sys.stdout
        stream.write(text)
        stream.flush()
    return output["exit_code"]


def _has_ordinary_output() -> bool:
    """Return whether the output is a pipe, or a terminal that shows Unicode and colours, as the bot assumes."""
    if any(name in os.environ for name in _VARIABLES_OF_RICH):
        return False
    return (sys.stdout.encoding or "utf-8").lower().startswith("utf") and all(
        understands_escape_codes(stream) for stream in (sys.stdout, sys.stderr) if stream.isatty()
    )


def _build_request(words: Sequence[str], environment: Mapping[str, str]) -> CommandRequest:
    has_bare_number = any(BARE_NUMBER_PATTERN.fullmatch(word.rpartition("=")[2].strip()) for word in words)
    size = shutil.get_terminal_size()
    return {
        "words": [*words],
        "setting": describe_setting(environment),
        "variables": {name: environment[name] for name in _FORWARDED_VARIABLES if name in environment},
        "checkout": find_checkout_name(environment) if has_bare_number else "",
        "is_stdout_terminal": sys.stdout.isatty(),
        "is_stderr_terminal": sys.stderr.isatty(),
        "columns": size.columns,
        "lines": size.lines,
    }
