"""Carries out what the operator asks for on the dashboard of ``ecos up``: typed commands, and those of their agent."""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from bot.cli.agents.repository_commands.lines import format_command_lines
from bot.cli.agents.repository_commands.saving import describe_commands, save_commands, save_typed_commands
from bot.cli.agents.repository_commands.searching import search_commands
from bot.cli.agents.run_control import locate_runner_folder
from bot.errors import EcosError
from bot.features.preflight.report import CommandAction, CommandChange, CommandResult, CommandSearch
from bot.features.preflight.texts import CommandsRefused, describe_search
from bot.runner.agents.launch import gather_secrets
from bot.runner.agents.profiles import AgentLaunchProfile, RepositorySteps, load_accepted_tests
from bot.runner.profiles.recorded import load_local_profile
from bot.system.tasks import cancel_and_wait


@dataclass(slots=True)
class _Search:
    """A search of an agent, with the commands that it has found."""

    shown: CommandSearch
    steps: RepositorySteps = field(default_factory=RepositorySteps)
    task: asyncio.Task[None] | None = None


class CommandChanger:
    """Saves commands, and keeps those of an agent until a person decides. ``tell`` prints a line for that person."""

    def __init__(self, environment: Mapping[str, str], tell: Callable[[str], None]) -> None:
        self._environment = environment
        self._tell = tell
        self._searches: dict[tuple[str, str], _Search] = {}
        """The newest search for each profile's name and repository."""

    def list_searches(self) -> tuple[CommandSearch, ...]:
        return tuple(search.shown for search in self._searches.values())

    async def aclose(self) -> None:
        """End the agents that still search."""
        await cancel_and_wait(*(search.task for search in self._searches.values() if search.task), repeat_seconds=10)

    async def change(self, change: CommandChange, known_results: Sequence[CommandResult]) -> None:
        """Carry out ``change``. Raises CommandsRefused and Misconfigured."""
        key = change.profile, change.repository
        match change.action:
            case CommandAction.SAVE:
                await asyncio.to_thread(self._save_typed, change)
            case CommandAction.ASK:
                profile = await asyncio.to_thread(self._load_profile, change.profile)
                if key not in self._searches or not self._searches[key].shown.is_running:
                    search = self._searches[key] = _Search(CommandSearch(*key))
                    search.task = asyncio.create_task(self._search(search, profile, known_results))
            case CommandAction.ACCEPT:
                await asyncio.to_thread(self._accept_found, change, self._searches.get(key))
                del self._searches[key]
            case CommandAction.DISCARD:
                if (discarded := self._searches.pop(key, None)) and discarded.task:
                    await cancel_and_wait(discarded.task, repeat_seconds=10)

    def _load_profile(self, name: str) -> AgentLaunchProfile:
        environment = self._environment
        if not name:
            return AgentLaunchProfile("", accepted=load_accepted_tests(environment))
        return load_local_profile(name, locate_runner_folder(environment, None), environment)

    def _save_typed(self, change: CommandChange) -> None:
        profile = self._load_profile(change.profile)
        current = describe_commands(profile, change.repository, self._environment).lines
        if current == change.typed:  # The form was sent twice.
            return
        if current.compute_version() != change.version:
            raise CommandsRefused("changed-meanwhile", change.repository)
        typed = change.typed
        save_typed_commands(profile, change.repository, self._environment, setup=typed.setup, test=typed.test)

    def _accept_found(self, change: CommandChange, search: _Search | None) -> None:
        if search is None or not search.steps.test or search.shown.lines.compute_version() != change.version:
            raise CommandsRefused("changed-meanwhile", change.repository)
        save_commands(self._load_profile(change.profile), change.repository, search.steps, self._environment)

    async def _search(self, search: _Search, profile: AgentLaunchProfile, results: Sequence[CommandResult]) -> None:
        secrets = gather_secrets(profile, self._environment, ())
        try:
            found = await search_commands(self._environment, profile, search.shown.repository, self._tell, results)
            search.steps = found.steps
            search.shown = replace(search.shown, lines=format_command_lines(found.steps, secrets), note=found.note)
        except (EcosError, OSError) as error:
            search.shown = replace(search.shown, fault=secrets.mask(str(error)))
        finally:
            search.shown = replace(search.shown, is_running=False)
        self._tell(describe_search(search.shown))
