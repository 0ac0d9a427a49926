"""Gathers the proposed commands of several repositories, and says why one gets none."""

import asyncio
import posixpath
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, suppress
from copy import replace
from dataclasses import dataclass, field
from functools import cache, partial
from pathlib import Path

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import RepoName
from bot.config.policy import read_policy
from bot.config.variables import read_variables_with_defaults
from bot.github.port import GitHub
from bot.runner.agents.accepted_tests import add_accepted_commands
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import load_accepted_tests, locate_accepted_tests, locate_unproven_commands
from bot.runner.agents.usable_programs import is_program_usable
from bot.runner.github.pulls import UnreadableRepository
from bot.runner.profiles.command_proposals import fetch_proposal
from bot.runner_api.preflight.report import PreflightObstacle, Problem
from bot.runner_api.preflight.texts import describe_obstacle
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.proposals.selection import CommandList, Selection
from bot.toolchains.suites.task_files import PRE_COMMIT_FILE

_MAX_NAMED_PLACES = 10

GitHubOpener = Callable[[], AbstractAsyncContextManager[GitHub]]


@dataclass(frozen=True, slots=True)
class ProposedCommand:
    """One command that a person can accept or leave out."""

    repository: str
    command: ProjectCommand
    is_set_up: bool


@dataclass(slots=True)
class ProposedTests:
    """The commands that ecos proposes for some repositories, and the repositories that get none."""

    steps: dict[str, RepositorySteps] = field(default_factory=dict)
    """The commands that each repository would get in addition to those that are accepted."""
    unfitting: list[str] = field(default_factory=list)
    """The repositories that have no tests which the installed programs can run."""
    unreadable: dict[str, Outage] = field(default_factory=dict)
    settled: dict[str, str] = field(default_factory=dict)
    """The repositories that need no proposal, each with a sentence that says why."""
    notes: list[str] = field(default_factory=list)
    """Sentences that say which versions the proposed commands use, and what they will not do."""

    def describe_gaps(self) -> list[str]:
        """Return sentences that say which repositories get no proposal, and why."""
        sentences = [f"{name} cannot be read: {outage}" for name, outage in self.unreadable.items()]
        if self.unfitting:
            sentences.append(
                f"No test command fits both the files of {', '.join(self.unfitting)} and the programs on the PATH. "
                "ecos proposes none that changes files, as `--fix` does. "
                f"`ecos run tests {self.unfitting[0]} --ask-agent` lets your agent find some, "
                "and --test gives your own."
            )
        return sentences

    def list_commands(self) -> list[ProposedCommand]:
        return [
            ProposedCommand(name, command, is_set_up)
            for name, steps in self.steps.items()
            for is_set_up, commands in ((True, steps.setup), (False, steps.test))
            for command in commands or ()
        ]

    def accept(self, environment: Mapping[str, str]) -> None:
        """Add all proposed commands to the accepted ones. Raises Misconfigured."""
        accept_commands(self.list_commands(), environment)


def accept_commands(commands: Sequence[ProposedCommand], environment: Mapping[str, str]) -> None:
    """Add ``commands`` to the accepted ones of their repositories. Raises Misconfigured."""
    for name in dict.fromkeys(row.repository for row in commands):
        setup = tuple(row.command for row in commands if row.repository == name and row.is_set_up)
        test = tuple(row.command for row in commands if row.repository == name and not row.is_set_up)
        add_accepted_commands(name, RepositorySteps(setup or None, test or None), environment)


def propose_tests(
    repositories: Sequence[RepoName],
    profiles: Sequence[AgentLaunchProfile],
    environment: Mapping[str, str],
    open_github: GitHubOpener,
) -> ProposedTests:
    """Propose further commands for ``repositories``, by their files on GitHub and the installed programs.

    Raises Outage if GitHub answers for none of them. Call this outside of an event loop.
    """
    proposals = ProposedTests()
    accepted = load_accepted_tests(environment)
    file = locate_accepted_tests(environment)
    known: dict[RepoName, CommandList] = {}
    for repository in repositories:
        name = str(repository)
        steps = accepted.get(name.casefold(), RepositorySteps())
        if steps.test == ():
            proposals.settled[name] = (
                f"{name} is to run no tests: to get proposed commands, remove `test: []` from {file}"
            )
        else:
            known[repository] = CommandList(steps.setup or (), steps.test or ())
    selections = asyncio.run(_fetch_selections(open_github, known, environment)) if known else {}
    for repository, result in selections.items():
        name = str(repository)
        if isinstance(result, Outage):
            proposals.unreadable[name] = result
            continue
        if result.commands.test:
            proposals.steps[name] = RepositorySteps(result.commands.setup or None, result.commands.test)
            commands = (*result.commands.setup, *result.commands.test)
            shown = (command.as_proposed() for command in commands)
            locate_unproven_commands(environment).remember_offered(name, (*commands, *shown))
        elif known[repository].test:
            proposals.settled[name] = (
                f"{name} has a test command already, and ecos finds no other: change it in {file}, "
                "or let your agent find others with --ask-agent"
            )
        elif result.has_only_documents:
            obstacle = PreflightObstacle(Problem.NO_TESTS, name, has_only_documents=True)
            proposals.settled[name] = describe_obstacle(obstacle)
        else:
            proposals.unfitting.append(name)
        proposals.notes += describe_selection(name, result, profiles)
    return proposals


def describe_selection(repository: str, selection: Selection, profiles: Sequence[AgentLaunchProfile]) -> Iterator[str]:
    """Yield the sentences that stand below the proposed commands."""
    if versions := ", ".join(f"{hook} {version}" for hook, version in selection.hook_versions):
        yield f"In {repository}, pre-commit installs what {PRE_COMMIT_FILE} states: now {versions}."
    if selection.missing_programs:
        verb = "is" if len(selection.missing_programs) == 1 else "are"
        programs = ", ".join(selection.missing_programs)
        yield f"{repository} has checks that need {programs}, which {verb} not on the PATH."
    if selection.unrun_tests:
        yield describe_unrun_tests(repository, selection.unrun_tests)
    for profile in profiles:
        own_setup = replace(profile, accepted={}).setup_commands_for(repository)
        if selection.commands.test and not profile.takes_accepted_tests(repository):
            yield f"The profile {profile.name} has its own `test` for {repository}, and will not run these commands."
        elif selection.commands.setup and own_setup:
            yield f"The profile {profile.name} has its own `setup` for {repository}, which runs instead of this one."


def describe_unrun_tests(repository: str, paths: Sequence[str]) -> str:
    """Return a sentence that names files of tests, and several in one folder by that folder."""
    names_by_folder = defaultdict[str, list[str]](list)
    for path in paths:
        names_by_folder[posixpath.dirname(path)].append(path)
    places = [
        names[0] if len(names) == 1 else f"{len(names)} in {folder or '.'}/"
        for folder, names in names_by_folder.items()
    ]
    further = sum(map(len, [*names_by_folder.values()][_MAX_NAMED_PLACES:]))
    listed = ", ".join((*places[:_MAX_NAMED_PLACES], *([f"and {further} more"] if further else [])))
    return f"{repository} has files of tests that no command runs: {listed}. --ask-agent looks for one."


def _read_configured_bases(environment: Mapping[str, str]) -> dict[RepoName, str]:
    """Read the bases from this machine's policy, since commands are also proposed while no bot runs."""
    path = read_variables_with_defaults(environment)["ECOS_ECOSYSTEM"]
    with suppress(Misconfigured):  # The bot reports a wrong file.
        return {base.repo.casefold(): base.branch for base in read_policy(Path(path)).base_branches} if path else {}
    return {}


async def _fetch_selections(
    open_github: GitHubOpener, accepted: Mapping[RepoName, CommandList], environment: Mapping[str, str]
) -> dict[RepoName, Selection | Outage]:
    """Fetch the proposal for each repository, or the reason why it cannot be read."""
    has_program = cache(partial(is_program_usable, environment=environment))
    bases = _read_configured_bases(environment)

    async def fetch_or_explain(github: GitHub, repository: RepoName) -> Selection | Outage:
        try:
            return await fetch_proposal(
                github, repository, has_program, accepted[repository], bases.get(repository.casefold(), "")
            )
        except Outage as outage:
            return outage

    async with open_github() as github:
        results = await asyncio.gather(*(fetch_or_explain(github, repository) for repository in accepted))
    outages = [
        result for result in results if isinstance(result, Outage) and not isinstance(result, UnreadableRepository)
    ]
    if len(outages) == len(results):
        raise outages[0]
    return dict(zip(accepted, results, strict=True))
