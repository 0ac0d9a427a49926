"""Asks before an agent without isolation reads the texts of a repository to which the user may not push."""

from contextlib import suppress

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.output.formatting import print_safe_text
from bot.cli.scan.github import ReadOnlyGitHub
from bot.cli.scan.repositories import RepositoryFinder
from bot.cli.standalone.agent import StandaloneRunner
from bot.cli.standalone.choice import UnservedCommand
from bot.config.variables import BUBBLEWRAP_VARIABLE, NO_AGENT
from bot.system.terminal import has_terminal


async def may_start_agent(runner: StandaloneRunner, unserved: UnservedCommand, github: ReadOnlyGitHub) -> bool:
    """Return whether the agent may write the draft.

    If the command names the agent, this raises UserMistake or Misconfigured in place of a no. Raises Outage.
    """
    is_named = bool(unserved.command.agent)
    if is_named:  # Reading GitHub may take minutes.
        await runner.check_profile()
    (home,) = await RepositoryFinder(github).find_for_target(unserved.target)
    is_at_risk = False
    with suppress(Misconfigured):  # No agent starts then, and the draft says why.
        is_at_risk = home.read_only and await runner.lacks_isolation()
    if not is_at_risk:
        return True
    risk = (
        f"{runner.name} has no isolation, and you may not push to {home.snapshot.name}: "
        "what its people have written could make the agent run commands as you."
    )
    if not is_named:
        print_safe_text(f"{risk} So it is not started.\n  If you trust them: add `--agent {runner.name}`", err=True)
        return False
    if not has_terminal():
        raise UserMistake(
            f"{risk}\n  Without an agent: `--agent {NO_AGENT}`\n"
            f"  If you trust them: run this on a terminal, or set {BUBBLEWRAP_VARIABLE}=no"
        )
    if not click.confirm(f"{risk}\nStart it?", err=True):
        raise UserMistake(f"{runner.name} was not started.\n  Without an agent: `--agent {NO_AGENT}`")
    return True
