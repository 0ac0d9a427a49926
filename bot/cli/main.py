"""``ecos``: the group of all commands, and the only place that turns an error into a sentence and an exit code.

0: success. 1: a check failed, something was not found, or the bot did not answer. 2: wrong usage or settings.
70: a bug in ecos, or its log failed. 130: interrupted.
"""

import os
import platform
import sys
import traceback
from collections.abc import Mapping, Sequence
from difflib import get_close_matches
from importlib import import_module

import click

from bot import __version__
from bot.cli.comment_commands import catalogue_commands
from bot.cli.formatting import LOST_ITEM
from bot.cli.log import backup_command, log_group, rebuild_command
from bot.cli.logs import Redaction, configure_logs, secrets_of
from bot.cli.parked import parked_group
from bot.cli.status import status_command
from bot.cli.terminal import Terminal
from bot.cli.why import why_command
from bot.config.given import as_given
from bot.errors import BrokenInvariant, Misconfigured, Outage, UserMistake
from bot.orchestrator.ruleset import RULES_VERSION
from bot.state.evolve import FOLD_VERSION

FINE, FAILED, MISUSED, BROKEN, INTERRUPTED = 0, 1, 2, 70, 130
WIDTH = 100


LATE = {
    name: f"bot.cli.{name}:{name}_command"
    for name in (
        *("agent", "check", "config", "demo", "doctor", "erase", "events", "graph", "group"),
        *("jobs", "mcp", "receive", "sandbox", "serve", "session", "setup", "simulate", "token"),
        "worker",
        "executor",
        "brief",
        "research",
        "crewai",
        "team",
        "wazaa",
        "leave",
    )
} | {
    name: f"bot.cli.work:{name}_command"
    for name in (
        "ready",
        "next",
        "claim",
        "context",
        "note",
        "discovered",
        "release",
        "done",
        "inbox",
    )
}
"""Commands that are imported only when they are used: ``serve`` does not need the sandbox or the simulation, and
commands that read the ledger do not need the code that calls GitHub.
"""
LATE["scan"] = "bot.cli.scan.command:scan_command"
LATE["orchestrate"] = "bot.cli.orchestrate.command:orchestrate_command"


class Commands(click.Group):
    """The group, including the commands in :data:`LATE`."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        return sorted({*super().list_commands(ctx), *LATE})

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        if cmd_name not in LATE:
            return super().get_command(ctx, cmd_name)
        module, _, name = LATE[cmd_name].partition(":")
        command: click.Command = getattr(import_module(module), name)
        return command

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """An unknown name gets the closest ones. Click would not suggest those in :data:`LATE`."""
        name, known = args[0], self.list_commands(ctx)
        if name not in known and not name.startswith("-"):
            near = " or ".join(get_close_matches(name.lower(), known, 2))
            ask = f" Did you mean {near}?" if near else ""
            raise click.UsageError(f"No such command {name!r}.{ask}", ctx)
        return super().resolve_command(ctx, args)


@click.group(
    "ecos",
    cls=Commands,
    context_settings={
        "terminal_width": WIDTH,
        "max_content_width": WIDTH,
        "color": False,
        "help_option_names": ["-h", "--help"],
    },
)
@click.version_option(__version__, message="ecos %(version)s")
def ecos() -> None:
    """Link issues across repositories, and keep master issues up to date.

    Start with `ecos scan`, which reads your repositories with a token. `ecos serve` runs the bot. Commands that read
    open the ledger, whether it runs or not; commands that act reach the running bot on this machine. docs/running.md
    lists the environment variables.
    """


@click.command("version")
def version_command() -> None:
    """Print the versions of ecos, its fold and its rules."""
    python = platform.python_version()
    click.echo(f"ecos {__version__}, fold {FOLD_VERSION}, rules {RULES_VERSION}, Python {python}")


for _command in (
    status_command,
    why_command,
    parked_group,
    log_group,
    backup_command,
    rebuild_command,
    version_command,
):
    ecos.add_command(_command)
for _command in catalogue_commands({*ecos.commands, *LATE}):
    ecos.add_command(_command)


def main(
    arguments: Sequence[str] | None = None, environment: Mapping[str, str] | None = None
) -> int:
    """Run one command and return its exit code. ``arguments`` default to those of the process."""
    given = as_given(os.environ if environment is None else environment)
    redaction = Redaction(secrets_of(given))
    configure_logs(redaction)
    try:
        words = list(sys.argv[1:] if arguments is None else arguments)
        code = _run(words, Terminal(given, redaction))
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
    except BrokenPipeError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())  # the reader closed the pipe
        return FAILED
    except Exception as error:  # noqa: BLE001 any other error is a bug in ecos: print its traceback
        if isinstance(error, BrokenInvariant) and isinstance(error.__cause__, Outage):
            return _complain(redaction(str(error)), BROKEN)  # such as a full disk
        return _complain(redaction(f"{traceback.format_exc()}ecos stopped: {error}"), BROKEN)


def _run(arguments: list[str], terminal: Terminal) -> int:
    # No shell completion: its variable would make the result depend on the environment.
    code = ecos.main(arguments, "ecos", complete_var="", standalone_mode=False, obj=terminal)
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
    click.echo(sentence, err=True)
    return code
