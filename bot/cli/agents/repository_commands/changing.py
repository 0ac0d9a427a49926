"""Changes a repository's commands for ``ecos run tests``: to those that the user types, or that their agent finds."""

import asyncio
from collections.abc import Mapping, Sequence
from contextlib import aclosing, suppress
from dataclasses import dataclass
from functools import partial

import click

from bot.basics.errors import Outage, UserMistake
from bot.cli.agents.local_jobs import LocalJobs
from bot.cli.agents.repository_commands.naming import follow_renames_of_ledger
from bot.cli.agents.repository_commands.trying import try_saved_commands
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.client.awake import stay_awake_for_work
from bot.cli.output.formatting import print_safe_text
from bot.config.installation import is_in_agent_run
from bot.features.oversight.preflight.operations import SEARCH
from bot.runner.agents.command_lines import parse_command_lines
from bot.runner.agents.known_secrets import gather_secrets
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import build_plain_profile, locate_accepted_tests
from bot.runner.profiles.recorded import list_likely_profile_names, load_local_profile
from bot.runner.profiles.saved_commands import find_overriding_file, save_typed_commands
from bot.runner_api.preflight.jobs import name_search
from bot.runner_api.preflight.report import CommandSearch, SearchRequest
from bot.runner_api.preflight.texts import list_accepting_words
from bot.system.terminal import format_command_line, has_terminal, shell_join

POLL_INTERVAL_SECONDS = 0.25
_tell = partial(print_safe_text, err=True)


@dataclass(frozen=True, slots=True)
class ChangeRequest:
    """The arguments and options of ``ecos run tests``."""

    repositories: Sequence[str]
    agent: str | None
    setup: Sequence[str]
    test: Sequence[str]
    ask_agent: bool
    accept: bool


def change_commands(environment: Mapping[str, str], request: ChangeRequest) -> int:
    """Carry out ``--ask-agent``, or ``--setup`` and ``--test``, and return the exit code."""
    if is_in_agent_run(environment):
        raise UserMistake("Only a person may change the test commands, and this command runs inside an agent's run.")
    if request.ask_agent and request.accept:
        raise click.UsageError("--accept never accepts a model's commands: leave it out, and read them first")
    if request.ask_agent == bool(request.setup or request.test):
        raise click.UsageError("give either --ask-agent, or your own commands with --setup and --test")
    if len(request.repositories) > 1:
        raise click.UsageError("name only one repository with --ask-agent, --setup or --test")
    (repository,) = follow_renames_of_ledger(environment, request.repositories)
    profile = _choose_profile(environment, request)
    if request.ask_agent:
        return _ask_agent(environment, repository, profile)
    profile = profile or build_plain_profile("", environment)
    setup = _read_option(request.setup)
    is_new = save_typed_commands(profile, repository, environment, setup=setup, test=_read_option(request.test))
    if is_new:
        print_safe_text(f"Saved in {locate_accepted_tests(environment)}")
    elif profile.test_commands_for(repository):
        print_safe_text(f"Nothing was changed: {repository} has these commands already.")
    else:
        print_safe_text(f"Nothing was changed: {repository} still has no test command.")
    return int(try_saved_commands(environment, profile.name, [repository]))


def _ask_agent(environment: Mapping[str, str], repository: str, profile: AgentLaunchProfile | None) -> int:
    """Have the agent find commands, and save and try them if a person accepts. Return the exit code."""
    if profile is None:
        raise UserMistake("Say which agent to ask, such as --agent claude, or give your own command with --test.")
    if profile.script:
        raise UserMistake(
            f"{profile.name} is a script, and cannot find commands. "
            "Name an agent with --agent, or your own command with --test."
        )
    found = asyncio.run(_find_commands(environment, profile.name, repository))
    if found.fault:
        raise UserMistake(found.fault)
    if found.note:
        print_safe_text(f"{profile.name} says: {found.note}")
    if not found.lines.test:
        raise UserMistake(f"{profile.name} has found no command that checks {repository}. Nothing was saved.")
    shown = found.lines
    lines = [*(("setup", line) for line in shown.setup), *(("test", line) for line in shown.test)]
    print_safe_text(f"{profile.name} proposes these commands for {repository}, in place of any that it has:")
    print_safe_text("\n".join(f"  {kind:<5}  {line}" for kind, line in lines))
    print_safe_text("A model wrote them after reading the repository, and they would run on this machine. Read each.")
    secrets = gather_secrets(profile, environment, ())
    steps = RepositorySteps(parse_command_lines(shown.setup, (), secrets), parse_command_lines(shown.test, (), secrets))
    if file := find_overriding_file(profile, repository, steps):
        raise UserMistake(
            f"Nothing was saved: the profile {profile.name} has its own commands for {repository}, which count first. "
            f"To use these, write them into {file}"
        )
    if not (has_terminal() and click.confirm("Use them?", default=False)):
        command = format_command_line(shell_join(list_accepting_words(found)))
        raise UserMistake(
            f"Nothing was saved: only a person accepts a model's commands. To use them, changed or not, run:\n{command}"
        )
    save_typed_commands(profile, repository, environment, setup=shown.setup, test=shown.test)
    print_safe_text(f"Saved in {locate_accepted_tests(environment)}")
    return int(try_saved_commands(environment, profile.name, [repository]))


def _read_option(values: Sequence[str]) -> list[str] | None:
    return [value for value in values if value != "none"] if values else None


def _choose_profile(environment: Mapping[str, str], request: ChangeRequest) -> AgentLaunchProfile | None:
    """Load the profile that was named, or that of the set-up, or the only one in use. Return None without any."""
    folder = locate_runner_folder(environment, None)
    names = [request.agent] if request.agent else list_likely_profile_names(folder, environment)
    if request.ask_agent and len(names) > 1:
        names = [name for name in names if not load_local_profile(name, folder, environment).script]
    if len(names) > 1:
        raise UserMistake(f"Say with --agent which profile you mean: {', '.join(names)}.")
    return load_local_profile(names[0], folder, environment) if names else None


async def _find_commands(environment: Mapping[str, str], profile: str, repository: str) -> CommandSearch:
    """Have the bot post the search, and take that job here. Raises UserMistake and Outage."""
    jobs = LocalJobs(environment, _tell, only=[name_search(profile, repository)])
    async with aclosing(jobs.bot), stay_awake_for_work(environment, has_attempt=lambda: True):
        await jobs.bot.call(SEARCH, SearchRequest("start", profile, repository, is_done_by_caller=True))
        try:
            while True:
                await jobs.loop.run_until_idle()
                match await jobs.bot.call(SEARCH, SearchRequest("read", profile, repository)):
                    case []:
                        raise UserMistake("The search was stopped, or the bot has restarted: repeat the command.")
                    case [search] if not search.is_running:
                        return search
                await asyncio.sleep(POLL_INTERVAL_SECONDS)
        finally:
            with suppress(Outage):
                await jobs.bot.call(SEARCH, SearchRequest("discard", profile, repository))
