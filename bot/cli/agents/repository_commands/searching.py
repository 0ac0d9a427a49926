"""Starts the agent that looks for a repository's commands, in a process that needs no runner for that."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from bot.cli.agents.local_jobs import open_reading_parts
from bot.cli.agents.repository_commands.base_results import (
    fetch_default_branch,
    has_base_commands,
    list_unrun_commands,
    run_base_test,
)
from bot.features.preflight.report import CommandResult
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.jobs.command_finder.answer import FoundCommands
from bot.runner.jobs.command_finder.job import find_commands


async def search_commands(
    environment: Mapping[str, str],
    profile: AgentLaunchProfile,
    repository: str,
    tell: Callable[[str], None],
    known_results: Sequence[CommandResult] = (),
) -> FoundCommands:
    """Return what the agent of ``profile`` finds. Raises UserMistake, Misconfigured and Outage.

    Without ``known_results``, the current commands run first, so that the agent learns how they fail.
    """
    async with open_reading_parts(environment, profile.name, tell) as reading_parts:
        parts = replace(reading_parts, profile=profile)
        base = await fetch_default_branch(parts, repository)
        results = known_results
        if not results and has_base_commands(profile, repository):
            tell(f"Trying the current commands of {repository} on {base.branch} first.")
            results = (await run_base_test(parts, base)).commands
        return await find_commands(parts, base, results or list_unrun_commands(parts, repository))
