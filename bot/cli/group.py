"""Defines the click group of all commands, with its help and its suggestions for a mistyped name."""

import os
import sys
from collections.abc import Callable, Sequence
from difflib import get_close_matches
from importlib import import_module

import click
from click.shell_completion import CompletionItem

from bot import __version__
from bot.cli.agents.work import build_tool_command
from bot.cli.index import (
    ABOUT_MODULE,
    AGENT_TOOLS_MODULE,
    COMMANDS_BY_HEADING,
    COMMANDS_BY_NAME,
    COMMENT_COMMANDS_MODULE,
    DESCRIBE_ALL_KEY,
    EVERYDAY_HEADING,
    Entry,
)
from bot.cli.plans.comment_commands import catalogue_command
from bot.cli.terminal import Terminal
from bot.commands.hints import is_safe_hint, suggest_reading_command
from bot.system.terminal import (
    substitute_program_name,
)

HELP_WIDTH = 100
_COMMANDS_WITHOUT_LOGS = ("status", "brief")
_MODULES_WITHOUT_LOGS = (AGENT_TOOLS_MODULE, ABOUT_MODULE)
"""The commands, and the modules of further ones, for which logging is not set up.

They log nothing, and the logging library takes longer to import than they take to run.
"""


class LazyCommandGroup(click.Group):
    """The click group of all commands in ``index.py``. It imports only the command that is used."""

    def get_help(self, ctx: click.Context) -> str:
        return substitute_program_name(super().get_help(ctx))

    def list_commands(self, ctx: click.Context) -> list[str]:
        return [*COMMANDS_BY_NAME]

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        entry = COMMANDS_BY_NAME.get(cmd_name)
        command: click.Command | None = None
        if entry is None or entry.module == AGENT_TOOLS_MODULE:
            command = build_tool_command(cmd_name)
        elif entry.module != COMMENT_COMMANDS_MODULE:
            command = _import_command(entry)
        if command is None:
            command = catalogue_command(cmd_name)
        if command and entry:
            _attach_examples(command, entry)
            _keep_first_sentences_whole(command)
        return command

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Find the command that ``args`` name, and suggest the closest names for an unknown one.

        Click itself suggests only commands that are imported.
        """
        name = args[0]
        if not (ctx.resilient_parsing or name.startswith("-") or self.get_command(ctx, name)):
            closest_names = " or ".join(_suggest_commands(name))
            suggestion = f" Did you mean {closest_names}?" if closest_names else ""
            raise click.UsageError(f"No such command {name!r}.{suggestion}", ctx)
        return super().resolve_command(ctx, args)

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Describe the everyday commands, and name the others. For ``ecos help --all``, describe all."""
        if ctx.meta.get(DESCRIBE_ALL_KEY):
            _describe_all_commands(formatter)
        else:
            _describe_everyday_commands(formatter)
            _name_other_commands(formatter)

    def shell_complete(self, ctx: click.Context, incomplete: str) -> list[CompletionItem]:
        matching_entries = (entry for entry in COMMANDS_BY_NAME.values() if entry.name.startswith(incomplete))
        completions = [CompletionItem(entry.name, help=entry.summary) for entry in matching_entries]
        return completions + click.Command.shell_complete(self, ctx, incomplete)


def _suggest_commands(word: str) -> list[str]:
    """Return at most two commands that were perhaps meant by the unknown ``word``."""
    names = [name for name in get_close_matches(word.lower(), COMMANDS_BY_NAME, 2) if is_safe_hint(word, name)]
    reading_command = suggest_reading_command(word, names[0] if names else None)
    return [reading_command] if reading_command else names


def _describe_all_commands(formatter: click.HelpFormatter) -> None:
    name_width = max(map(len, COMMANDS_BY_NAME))
    for heading, entries in COMMANDS_BY_HEADING.items():
        _write_heading(formatter, heading)
        for entry in entries:
            name = _apply_style(entry.name.ljust(name_width), fg="cyan")
            formatter.write(f"  {name}  {entry.summary}\n")


def _describe_everyday_commands(formatter: click.HelpFormatter) -> None:
    entries = COMMANDS_BY_HEADING[EVERYDAY_HEADING]
    name_width = max(len(entry.name) for entry in entries)
    summary_width = max(len(entry.summary) for entry in entries)
    _write_heading(formatter, EVERYDAY_HEADING)
    for entry in entries:
        name = _apply_style(entry.name.ljust(name_width), fg="cyan")
        example = _apply_style(entry.list_example_lines()[0], dim=True)
        formatter.write(f"  {name}  {entry.summary:{summary_width}}  {example}\n")


def _name_other_commands(formatter: click.HelpFormatter) -> None:
    _write_heading(formatter, "Other commands")
    with formatter.indentation():
        formatter.write_dl(
            [
                (heading, ", ".join(entry.name for entry in entries))
                for heading, entries in COMMANDS_BY_HEADING.items()
                if heading != EVERYDAY_HEADING
            ]
        )


def _write_heading(formatter: click.HelpFormatter, heading: str) -> None:
    formatter.write(f"\n{_apply_style(f'{heading}:', bold=True)}\n")


def _attach_examples(command: click.Command, entry: Entry) -> None:
    """End the help of ``command``, and that of each of its subcommands, with their examples."""
    command.epilog = _format_examples(entry.list_example_lines())
    if isinstance(command, click.Group):
        for name, subcommand in command.commands.items():
            subcommand.epilog = _format_examples(entry.list_example_lines(name))


def _keep_first_sentences_whole(command: click.Command) -> None:
    """Make each first sentence its command's short help, which click wraps in a list instead of cutting it off."""
    command.short_help = command.get_short_help_str(limit=sys.maxsize)
    if isinstance(command, click.Group):
        for subcommand in command.commands.values():
            _keep_first_sentences_whole(subcommand)


def _format_examples(lines: Sequence[str]) -> str:
    heading = "Example:" if len(lines) == 1 else "Examples:"
    # Click does not wrap a paragraph that begins with a backspace.
    return "\n  ".join((f"\b\n{heading}", *lines))


def _import_command(entry: Entry) -> click.Command:
    """Import the module of ``entry``, and return its command."""
    module = import_module(entry.import_path)
    command: click.Command = getattr(module, f"{entry.name}_command")
    return command


def _apply_style(text: str, *, fg: str | None = None, bold: bool = False, dim: bool = False) -> str:
    """Return ``text`` with terminal styles, unless ``NO_COLOR`` is set or the terminal is dumb.

    Click removes the styles from what goes into a pipe.
    """
    is_plain = os.environ.get("NO_COLOR") or os.environ.get("TERM") == "dumb"
    return text if is_plain else click.style(text, fg=fg, bold=bold or None, dim=dim or None)


@click.group(
    "ecos",
    cls=LazyCommandGroup,
    epilog="`ecos help COMMAND` explains one command, and `ecos help --all` describes all. "
    "The manual is docs/README.md in your copy of ecos.",
    context_settings={"max_content_width": HELP_WIDTH, "help_option_names": ["-h", "--help"]},
)
@click.version_option(__version__, message="ecos %(version)s")
@click.pass_context
def ecos(context: click.Context) -> None:
    """Take a plan from issues to merged pull requests, across your GitHub repositories.

    An item is an issue or a pull request. Write it as 'REPO#12', 'OWNER/REPO#12' or its URL. In a git checkout,
    12 is enough.
    """
    get_terminal: Callable[[], Terminal] = context.obj
    entry = COMMANDS_BY_NAME.get(context.invoked_subcommand or "")
    context.obj = get_terminal()
    if entry is None or not (entry.name in _COMMANDS_WITHOUT_LOGS or entry.module in _MODULES_WITHOUT_LOGS):
        context.obj.start_logs()
