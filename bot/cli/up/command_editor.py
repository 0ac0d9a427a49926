"""Lets the dashboard of ``ecos up`` propose and save the test commands of this machine."""

import asyncio
import json
from collections.abc import Sequence
from hashlib import sha256

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import RepoName
from bot.cli.agents.run_tests import fetch_test_proposals, load_likely_profiles
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.terminal import Terminal
from bot.runner.agents.launch import format_proposed_command
from bot.runner.agents.profiles import locate_accepted_tests
from bot.runner.profiles.proposed_tests import ProposedTests
from bot.runner.profiles.recorded import load_local_script
from bot.runner.profiles.saved_commands import save_change
from bot.runner_api.preflight.report import CommandChange, ProposedCommands


class LocalCommandEditor:
    """The ``CommandEditor`` of ``ecos up``. It makes one change at a time."""

    def __init__(self, terminal: Terminal) -> None:
        self._terminal = terminal
        self._saving = asyncio.Lock()

    async def save_commands(self, change: CommandChange) -> None:
        settings = self._terminal.load_settings()
        async with self._saving:
            await asyncio.to_thread(save_change, change, locate_runner_folder(settings, None), settings)

    async def has_script(self, name: str) -> bool:
        return await asyncio.to_thread(_has_script, self._terminal, name)

    async def offer_tests(self, repositories: Sequence[str]) -> ProposedCommands:
        return _build_proposed_commands(
            self._terminal, await asyncio.to_thread(_fetch_proposals, self._terminal, repositories)
        )

    async def accept_tests(self, repositories: Sequence[str], version: str) -> bool:
        async with self._saving:
            return await asyncio.to_thread(_accept_commands, self._terminal, repositories, version)


def _has_script(terminal: Terminal, name: str) -> bool:
    settings = terminal.load_settings()
    try:
        load_local_script(name, locate_runner_folder(settings, None), settings)
    except Misconfigured:
        return False
    return True


def _accept_commands(terminal: Terminal, repositories: Sequence[str], version: str) -> bool:
    """Save the proposed commands if they are those that the user saw. Return whether they are."""
    proposals = _fetch_proposals(terminal, repositories)
    if _build_proposed_commands(terminal, proposals).version != version:
        return False
    proposals.accept(terminal.environment)
    return True


def _fetch_proposals(terminal: Terminal, repositories: Sequence[str]) -> ProposedTests:
    """Call this in a thread: the runner's client of GitHub takes long to import."""
    names = [RepoName(*name.split("/")) for name in repositories]
    settings = terminal.load_settings()
    profiles = load_likely_profiles(settings)
    # Accepted commands do not run for a profile that has its own.
    wanting = [name for name in names if not profiles or any(row.takes_accepted_tests(str(name)) for row in profiles)]
    return fetch_test_proposals(terminal, settings, wanting, profiles)


def _build_proposed_commands(terminal: Terminal, proposals: ProposedTests) -> ProposedCommands:
    commands = {
        name: "\n".join(map(format_proposed_command, (*(steps.setup or ()), *(steps.test or ()))))
        for name, steps in sorted(proposals.steps.items())
    }
    return ProposedCommands(
        commands=commands,
        unfitting=tuple(proposals.unfitting),
        file=str(locate_accepted_tests(terminal.environment) or "tests.yml"),
        version=sha256(json.dumps(commands).encode()).hexdigest(),
    )
