"""``ecos``: runs one command, and is the only place that turns an error into a sentence and an exit code.

docs/reference/scripts.md lists the exit codes.
"""

import os
import re
import sys
import traceback
from collections.abc import Callable, Mapping, Sequence
from functools import cache

import click

from bot.basics.errors import BrokenInvariant, Misconfigured, Outage, UserMistake
from bot.cli.client.forwarding import forward_command, is_forwardable
from bot.cli.group import ecos
from bot.cli.index import (
    COMPLETION_VARIABLE,
    UNQUOTED_ITEM_HINT,
)
from bot.cli.terminal import Terminal
from bot.system.terminal import (
    ITEM_PATTERN,
    configure_output_streams,
    get_program_name,
    is_closed_pipe,
    substitute_program_name,
)

EXIT_OK = 0
EXIT_FAILED = 1
EXIT_USAGE_ERROR = 2
EXIT_INTERNAL_ERROR = 70
EXIT_INTERRUPTED = 130
_QUOTED_ITEM = re.compile(f"'({ITEM_PATTERN.pattern})'")
_ITEM_ARGUMENTS = ("item", "subject", "issue", "plan")
_ITEM_OPTIONS = ("--issue", "--workflows", "--end", "--despite-checks-of")


def main(arguments: Sequence[str] | None = None, environment: Mapping[str, str] | None = None) -> int:
    """Run one command and return its exit code. ``arguments`` default to those of the process."""

    @cache
    def get_terminal() -> Terminal:
        return Terminal(os.environ if environment is None else environment)

    def redact(text: str) -> str:
        return get_terminal().redaction(text)

    configure_output_streams()
    try:
        exit_code = _run_command(list(sys.argv[1:] if arguments is None else arguments), get_terminal)
        sys.stdout.flush()
        return exit_code
    except click.UsageError as usage_error:
        return _report_error(redact(_format_usage_error(usage_error)), EXIT_USAGE_ERROR)
    except Misconfigured as usage_error:
        return _report_error(redact(str(usage_error)), EXIT_USAGE_ERROR)
    except (UserMistake, Outage) as error:
        return _report_error(redact(str(error)), EXIT_FAILED)
    except KeyboardInterrupt, click.Abort:
        return EXIT_INTERRUPTED
    except Exception as error:  # noqa: BLE001 any other error is a bug in ecos: print its traceback
        if is_closed_pipe(error):
            os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
            return EXIT_FAILED
        if isinstance(error, BrokenInvariant) and isinstance(error.__cause__, Outage):
            return _report_error(redact(str(error)), EXIT_INTERNAL_ERROR)  # such as a full disk
        return _report_error(redact(f"{traceback.format_exc()}ecos stopped: {error}"), EXIT_INTERNAL_ERROR)


def unquote_item(argument: str) -> str:
    """Return an item without the single quotes of a suggested command, which cmd.exe passes on. Other words stay."""
    quoted = _QUOTED_ITEM.fullmatch(argument)
    return quoted[1] if quoted else argument


def _run_command(arguments: list[str], get_terminal: Callable[[], Terminal]) -> int:
    # A shell that asks for completions passes no arguments.
    completion_variable = "" if arguments else COMPLETION_VARIABLE
    words = [*map(unquote_item, arguments)]
    if is_forwardable(words):
        terminal = get_terminal()
        terminal.choose_data_folder(words[0])
        if (exit_code := forward_command(words, terminal.environment)) is not None:
            return exit_code
    code = ecos.main(words, get_program_name(), completion_variable, standalone_mode=False, obj=get_terminal)
    return code if isinstance(code, int) else EXIT_OK


def _format_usage_error(error: click.UsageError) -> str:
    if isinstance(error, click.exceptions.NoArgsIsHelpError):
        return error.format_message()
    hint = f" (`{error.ctx.command_path} --help` tells how)" if error.ctx else ""
    missing_parameter = error.param if isinstance(error, click.MissingParameter) else None
    message = error.format_message() + hint
    lacks_item_argument = missing_parameter is not None and missing_parameter.name in _ITEM_ARGUMENTS
    lacks_item_value = isinstance(error, click.BadOptionUsage) and error.option_name in _ITEM_OPTIONS
    if lacks_item_argument or lacks_item_value:
        return f"{message}\n{UNQUOTED_ITEM_HINT}"
    return message


def _report_error(message: str, exit_code: int) -> int:
    """Print ``message`` on standard error, and return ``exit_code``."""
    click.echo(substitute_program_name(message), err=True)
    return exit_code
