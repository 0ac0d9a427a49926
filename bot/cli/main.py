"""``ecos``: the group of all commands, and the only place that turns an error into a sentence and an exit code.

docs/reference/scripts.md lists the exit codes.
"""

import os
import sys
from collections.abc import Callable, Mapping, Sequence
from functools import cache
from importlib import import_module
from typing import TYPE_CHECKING

import click

from bot import __version__
from bot.cli.index import (
    ABOUT,
    COMMENT,
    COMPLETING,
    ENTRIES,
    EVERYDAY,
    GROUPS,
    LOST_ITEM,
    TOOL,
    Entry,
)
from bot.errors import BrokenInvariant, Misconfigured, Outage, UserMistake
from bot.system.optional_packages import hide_packages
from bot.system.terminal import (
    configure_output_streams,
    get_program_name,
    is_closed_pipe,
    substitute_program_name,
)

if TYPE_CHECKING:
    from click.shell_completion import CompletionItem

    from bot.cli.terminal import Terminal

FINE = 0
FAILED = 1
MISUSED = 2
BROKEN = 70
INTERRUPTED = 130
WIDTH = 100
_SERVERS = ("serve", "executor")
_WITHOUT_LOGS = (TOOL, ABOUT)
"""These modules log nothing, and the logging library takes longer to import than they run."""


class Commands(click.Group):
    """The commands of ``index.py``. Only the one that is used is imported."""

    def get_help(self, ctx: click.Context) -> str:
        return substitute_program_name(super().get_help(ctx))

    def list_commands(self, ctx: click.Context) -> list[str]:
        return [*ENTRIES]

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        entry = ENTRIES.get(cmd_name)
        command: click.Command | None = None
        if entry is None or entry.module == TOOL:
            from bot.cli.agents.work import tool_command  # noqa: PLC0415

            command = tool_command(cmd_name)
        elif entry.module != COMMENT:
            command = _import_command(entry)
        if command is None:
            from bot.cli.plans.comment_commands import catalogue_command  # noqa: PLC0415

            return catalogue_command(cmd_name)
        if entry and entry.example:
            command.epilog = command.epilog or f"\b\nExample:\n  {entry.typed}"
        return command

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """An unknown name gets the closest ones. Click suggests only commands that are imported."""
        name = args[0]
        if not (ctx.resilient_parsing or name.startswith("-") or self.get_command(ctx, name)):
            from difflib import get_close_matches  # noqa: PLC0415

            near = " or ".join(get_close_matches(name.lower(), ENTRIES, 2))
            ask = f" Did you mean {near}?" if near else ""
            raise click.UsageError(f"No such command {name!r}.{ask}", ctx)
        return super().resolve_command(ctx, args)

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        names = max(map(len, ENTRIES))
        summaries = max(len(one.summary) for one in GROUPS[EVERYDAY])
        for heading, entries in GROUPS.items():
            formatter.write(f"\n{_styled(f'{heading}:', bold=True)}\n")
            for one in entries:
                summary = one.summary
                if heading == EVERYDAY:
                    summary = f"{summary:{summaries}}  {_styled(one.typed, dim=True)}"
                formatter.write(f"  {_styled(one.name.ljust(names), fg='cyan')} {summary}\n")

    def shell_complete(self, ctx: click.Context, incomplete: str) -> list["CompletionItem"]:
        from click.shell_completion import CompletionItem  # noqa: PLC0415

        found = (one for one in ENTRIES.values() if one.name.startswith(incomplete))
        names = [CompletionItem(one.name, help=one.summary) for one in found]
        return names + click.Command.shell_complete(self, ctx, incomplete)


def _import_command(entry: Entry) -> click.Command:
    """Import the module of ``entry``, and return its command."""
    # httpx and structlog load these packages if they find them, which a server never needs.
    with hide_packages(("rich", "pygments") if entry.name in _SERVERS else ()):
        module = import_module(entry.path)
    command: click.Command = getattr(module, f"{entry.name}_command")
    return command


def _styled(text: str, *, fg: str | None = None, bold: bool = False, dim: bool = False) -> str:
    """Click removes the style from what goes into a pipe."""
    plain = os.environ.get("NO_COLOR") or os.environ.get("TERM") == "dumb"
    return text if plain else click.style(text, fg=fg, bold=bold or None, dim=dim or None)


@click.group(
    "ecos",
    cls=Commands,
    epilog="`ecos help COMMAND` explains a command. The manual is docs/README.md in your copy of ecos.",
    context_settings={"max_content_width": WIDTH, "help_option_names": ["-h", "--help"]},
)
@click.version_option(__version__, message="ecos %(version)s")
@click.pass_context
def ecos(context: click.Context) -> None:
    """Link issues across GitHub repositories, and see what is done, blocked and ready.

    Start with `ecos scan`, or try `ecos demo`. An item is REPO#12, OWNER/REPO#12 or a URL; in a checkout, 12.
    """
    make: Callable[[], Terminal] = context.obj
    entry = ENTRIES.get(context.invoked_subcommand or "")
    context.obj = make()
    if entry is None or entry.module not in _WITHOUT_LOGS:
        context.obj.start_logs()


def main(
    arguments: Sequence[str] | None = None, environment: Mapping[str, str] | None = None
) -> int:
    """Run one command and return its exit code. ``arguments`` default to those of the process."""

    @cache
    def terminal() -> "Terminal":
        from bot.cli.terminal import Terminal  # noqa: PLC0415 `ecos --help` needs no settings

        return Terminal(os.environ if environment is None else environment)

    def redaction(text: str) -> str:
        return terminal().redaction(text)

    configure_output_streams()
    try:
        code = _run(list(sys.argv[1:] if arguments is None else arguments), terminal)
        sys.stdout.flush()
        return code
    except click.UsageError as wrong:
        return _complain(redaction(_usage(wrong)), MISUSED)
    except Misconfigured as wrong:
        return _complain(redaction(str(wrong)), MISUSED)
    except (UserMistake, Outage) as error:
        return _complain(redaction(str(error)), FAILED)
    except (KeyboardInterrupt, click.Abort):
        return INTERRUPTED
    except Exception as error:  # noqa: BLE001 any other error is a bug in ecos: print its traceback
        if is_closed_pipe(error):
            os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
            return FAILED
        if isinstance(error, BrokenInvariant) and isinstance(error.__cause__, Outage):
            return _complain(redaction(str(error)), BROKEN)  # such as a full disk
        import traceback  # noqa: PLC0415

        return _complain(redaction(f"{traceback.format_exc()}ecos stopped: {error}"), BROKEN)


def _run(arguments: list[str], terminal: Callable[[], "Terminal"]) -> int:
    # A shell that asks for completions passes no arguments.
    variable = "" if arguments else COMPLETING
    code = ecos.main(arguments, get_program_name(), variable, standalone_mode=False, obj=terminal)
    return code if isinstance(code, int) else FINE


def _usage(wrong: click.UsageError) -> str:
    if isinstance(wrong, click.exceptions.NoArgsIsHelpError):
        return wrong.format_message()
    hint = f" (`{wrong.ctx.command_path} --help` tells how)" if wrong.ctx else ""
    missing = wrong.param if isinstance(wrong, click.MissingParameter) else None
    message = wrong.format_message() + hint
    if missing is not None and missing.name in ("item", "subject"):
        return f"{message}\n{LOST_ITEM}"
    return message


def _complain(sentence: str, code: int) -> int:
    click.echo(substitute_program_name(sentence), err=True)
    return code
