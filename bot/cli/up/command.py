"""Defines the command ``ecos up``. Each step is imported only when it begins, so that the first line prints at once."""

from typing import Any

import click

from bot.cli.client.running_demo import warn_of_unused_demo
from bot.cli.init.options import Options, list_options
from bot.cli.output.formatting import print_safe_text
from bot.cli.terminal import Terminal
from bot.cli.up.browser import show_running_dashboard
from bot.cli.up.crewai import offer_crewai
from bot.cli.up.data_folder import choose_data_folder, is_hidden_by_scan, is_set_up
from bot.cli.up.preparation import prepare_start
from bot.cli.up.together import run_bot_and_runner
from bot.config.installation import remember_installation
from bot.config.variables import DEFAULT_DATA_DIR, NOTIFY_VARIABLE
from bot.system.terminal import substitute_program_name


@click.command("up", params=list_options(), context_settings={"allow_extra_args": True})
@click.option(
    "--agent", metavar="PROFILE", help="Start this coding agent, now and at later starts. `none` starts no agent."
)
@click.option(
    "--model",
    metavar="'ADDRESS NAME VARIABLE'",
    help="Split plans with this language model from now on, or with `none`. The optional VARIABLE "
    "names the environment variable that holds its key.",
)
@click.option(
    "--notify/--no-notify",
    default=None,
    help="Send a message to your desktop, phone, mail or chat when it is your turn, now and at later starts. "
    f"ecos asks for the address, or takes it from {NOTIFY_VARIABLE}.",
)
@click.option("--no-browser", is_flag=True, help="Only print the address of the dashboard.")
@click.pass_obj
def up_command(
    terminal: Terminal, /, agent: str | None, model: str | None, notify: bool | None, no_browser: bool, **chosen: Any
) -> None:
    """Run the bot, your coding agent and the dashboard, until Ctrl-C. If they run already, open the dashboard.

    The first time, it sets ecos up as `ecos init` does, and asks for an agent, test commands and who writes drafts.
    You can skip each of these. If most recent pull requests of a repository went into another branch or were squashed,
    it proposes that base or method, once. If the agent's settings name a gateway and a model, it proposes those for
    drafts. A language model needs CrewAI, which it offers to install. With --yes, it installs that, chooses no model,
    accepts no test command, base or method, and starts an agent only if --agent names one. Your GitHub token comes from
    GH_TOKEN, GITHUB_TOKEN or `gh auth token`, and is not stored.
    """
    if click.get_current_context().args:  # click's own error would repeat the secret
        raise click.UsageError(
            f"This command takes no argument. --notify asks for its address, or takes it from {NOTIFY_VARIABLE}."
        )
    options = Options(**chosen, command="up")
    warn_of_unused_demo(terminal.environment, "up")
    folder = choose_data_folder(terminal.environment)
    if is_hidden_by_scan(folder, terminal.environment):
        print_safe_text(f"Other commands in this folder still read the old scan in {DEFAULT_DATA_DIR}: delete it.")
    terminal.environment = {**terminal.environment, "ECOS_DATA_DIR": str(folder)}
    if show_running_dashboard(terminal.environment, in_browser=not no_browser):
        if agent or model or options.replace or notify is not None:
            print_safe_text("Your options were not used: stop ecos with Ctrl-C in its terminal, and try again.")
        return
    verb = "Starting" if is_set_up(terminal.load_settings()) else "Setting up"
    print_safe_text(f"{verb} ecos in {folder}")

    choices = prepare_start(terminal, options, agent, model, notify=notify)
    remember_installation(terminal.environment, folder)

    offer_crewai(
        terminal.load_settings(),
        is_model_new=model is not None,
        says_yes=options.yes,
        has_agreed=choices.installs_crewai,
    )
    run_bot_and_runner(terminal, choices, in_browser=not no_browser)
    print_safe_text(substitute_program_name("ecos has stopped.\n  Go on from here: `ecos up`"))
