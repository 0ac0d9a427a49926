"""Commands about ecos itself: ``help``, ``completion`` and ``version``."""

import platform
from collections.abc import Sequence

import click
from click.shell_completion import get_completion_class

from bot import __version__
from bot.basics.errors import UserMistake
from bot.cli.index import COMMANDS_BY_NAME, COMPLETION_VARIABLE, DESCRIBE_ALL_KEY, build_prefix_completer
from bot.cli.output.formatting import show_result
from bot.cli.terminal import json_option
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.state.fold.evolve import FOLD_VERSION
from bot.system.terminal import get_program_name


@click.command("help")
@click.argument("words", metavar="[COMMAND]...", nargs=-1, shell_complete=build_prefix_completer(COMMANDS_BY_NAME))
@click.option("--all", "describe_all", is_flag=True, help="Describe every command in one line.")
@click.pass_context
def help_command(context: click.Context, words: Sequence[str], describe_all: bool) -> None:
    """List the commands, or explain COMMAND with its options and examples."""
    context = context.find_root()
    context.meta[DESCRIBE_ALL_KEY] = describe_all
    for name in words:
        if not isinstance(group := context.command, click.Group):
            break
        try:
            command_name, command, _ = group.resolve_command(context, [name])
        except click.UsageError as error:
            raise UserMistake(f"{error.format_message()} `ecos help` lists all.") from None
        assert command is not None, "an unknown name raises"
        context = click.Context(command, context, command_name)
    click.echo(context.get_help())


@click.command("completion")
@click.argument("shell", type=click.Choice(["bash", "zsh", "fish", "powershell"]))
@click.pass_context
def completion_command(context: click.Context, shell: str) -> None:
    """Print the script that completes commands and options. Add the line for your shell to its start-up file.

    \b
    ~/.bashrc                   eval "$(ecos completion bash)"
    ~/.zshrc                    eval "$(ecos completion zsh)"
    ~/.config/fish/config.fish  ecos completion fish | source
    $PROFILE                    ecos completion powershell | Out-String | Invoke-Expression
    """  # noqa: D301 click's mark for a paragraph that is not wrapped
    completion = get_completion_class(shell)
    assert completion is not None, "click has these four"
    click.echo(completion(context.find_root().command, {}, get_program_name(), COMPLETION_VARIABLE).source())


@click.command("version")
@json_option()
def version_command() -> None:
    """Print the versions of ecos, of its fold and its rules, and of Python.

    The fold is the code that computes the state from the log, and the rules decide what ecos does. Their versions
    tell whether two installations can share a database.
    """
    python = platform.python_version()
    versions = {"ecos": __version__, "fold": FOLD_VERSION, "rules": RULES_VERSION, "python": python}
    line = "ecos {ecos}, fold {fold}, rules {rules}, Python {python}".format_map(versions)
    show_result(versions, [line])
