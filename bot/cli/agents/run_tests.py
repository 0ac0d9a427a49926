"""The command ``ecos run tests``, which proposes test commands for a repository and saves them if the user accepts."""

import asyncio
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, partial

import click

from bot.cli.agents.run_control import locate_runner_folder
from bot.cli.output.formatting import align_columns, print_safe_text
from bot.cli.terminal import Terminal, pass_settings
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth, refuse_token_redirect
from bot.errors import Outage, UserMistake
from bot.runner.agents.accepted_tests import add_accepted_commands
from bot.runner.agents.launch import format_command
from bot.runner.agents.profiles import (
    AgentLaunchProfile,
    RepositorySteps,
    load_accepted_tests,
    locate_accepted_tests,
)
from bot.runner.agents.usable_programs import is_program_usable
from bot.runner.github.pulls import UnreadableRepository
from bot.runner.profiles.command_proposals import fetch_proposal
from bot.runner.profiles.recorded import list_likely_profile_names, load_local_profile
from bot.system.terminal import has_terminal
from bot.toolchains.proposals.selection import CommandList, Selection
from bot.vocabulary import RepoName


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
    """Sentences that say what the proposed commands will not do."""

    def describe_gaps(self) -> list[str]:
        """Return sentences that say which repositories get no proposal, and why."""
        sentences = [f"{name} cannot be read: {outage}" for name, outage in self.unreadable.items()]
        if self.unfitting:
            sentences.append(
                f"No test command fits both the files of {', '.join(self.unfitting)} and the programs on the PATH. "
                f"`ecos run tests {self.unfitting[0]} --ask-agent` lets your agent find some, "
                "and --test gives your own."
            )
        return sentences


@click.command("tests", short_help="Propose test commands for a repository.")
@click.argument("repositories", metavar="OWNER/REPO...", nargs=-1, required=True)
@click.option("--accept", is_flag=True, help="Accept what is proposed, without a question.")
@click.option("--ask-agent", is_flag=True, help="Let your agent find the commands. That counts against its limits.")
@click.option("--setup", metavar="COMMAND", multiple=True, help="Replace the set-up. Repeat it for each command.")
@click.option("--test", metavar="COMMAND", multiple=True, help="Replace the tests. Repeat it for each command.")
@click.option("--agent", metavar="PROFILE", help="The profile for the three options above, if you have several.")
@pass_settings
def tests_command(
    environment: Mapping[str, str],
    *,
    repositories: tuple[str, ...],
    accept: bool,
    ask_agent: bool,
    setup: tuple[str, ...],
    test: tuple[str, ...],
    agent: str | None,
) -> int | None:
    """Propose the tests, build, type checks and linters that each repository has, with their set-up.

    ecos finds them in manifests, task files and pre-commit's settings, also in subfolders and on the branches of open
    plans. It knows uv, pip, Poetry, npm, pnpm, yarn, bun, cargo, go, Pester, make, just and Task.

    A proposed command is run on agents' work only after you accept it, and only if the profile has no test command
    for that repository. Commands that you have accepted earlier stay.

    A COMMAND is written as in "cd frontend && CI=true npm test", although no shell runs it. "none" empties a list.
    """
    if ask_agent or setup or test or agent:
        from bot.cli.agents.repository_commands import changing  # noqa: PLC0415 the runner takes long to import

        named = [str(_parse_repository_name(word)) for word in repositories]
        request = changing.ChangeRequest(named, agent, setup, test, ask_agent=ask_agent, accept=accept)
        return changing.change_commands(environment, request)
    names = [*dict.fromkeys(_parse_repository_name(word.casefold()) for word in repositories)]
    proposals = fetch_test_proposals(click.get_current_context().obj, environment, names)
    problems = [*proposals.describe_gaps(), *proposals.settled.values()]
    if not proposals.steps:
        problems += proposals.notes
    elif not confirm_test_proposals(proposals, environment, accept=accept):
        problems.append("Nothing was saved. To accept without a question, add --accept.")
    if problems:
        raise UserMistake("\n".join(problems))
    return None


def _parse_repository_name(word: str) -> RepoName:
    if not re.fullmatch(r"[\w-]+/(?!\.\.?$)[\w.-]+", word, re.ASCII):
        raise click.UsageError(f"{word!r} is no repository: write OWNER/REPO")
    return RepoName(*word.split("/"))


def fetch_test_proposals(
    terminal: Terminal,
    environment: Mapping[str, str],
    repositories: Sequence[RepoName],
    profile: AgentLaunchProfile | None = None,
) -> ProposedTests:
    """Propose further commands for ``repositories``, by their files on GitHub and the installed programs.

    Without ``profile``, they are for the profiles that the user is likely to run. Raises Outage if GitHub answers
    for none of the repositories.
    """
    proposals = ProposedTests()
    accepted = load_accepted_tests(environment)
    file = locate_accepted_tests(environment)
    profiles = [profile] if profile else load_likely_profiles(environment)
    known: dict[RepoName, CommandList] = {}
    for repository in repositories:
        name = str(repository)
        steps = accepted.get(name.casefold(), RepositorySteps())
        if steps.test == ():
            proposals.settled[name] = f"{name} is to run no tests: to get a proposal, remove `test: []` from {file}"
        else:
            known[repository] = CommandList(steps.setup or (), steps.test or ())
    for repository, result in _fetch_selections(terminal, environment, known).items():
        name = str(repository)
        if isinstance(result, Outage):
            proposals.unreadable[name] = result
            continue
        if result.commands.test:
            proposals.steps[name] = RepositorySteps(result.commands.setup or None, result.commands.test)
        elif known[repository].test:
            proposals.settled[name] = f"{name} has a test command already, and ecos finds no other: change it in {file}"
        else:
            proposals.unfitting.append(name)
        proposals.notes += _describe_limits(name, result, profiles)
    return proposals


def load_likely_profiles(environment: Mapping[str, str]) -> list[AgentLaunchProfile]:
    folder = locate_runner_folder(environment, None)
    return [load_local_profile(name, folder, environment) for name in list_likely_profile_names(folder, environment)]


def _describe_limits(repository: str, selection: Selection, profiles: Sequence[AgentLaunchProfile]) -> Iterator[str]:
    if selection.missing_programs:
        yield f"{repository} has checks that need {', '.join(selection.missing_programs)}, which is not on the PATH."
    for profile in profiles:
        own_setup = replace(profile, accepted={}).setup_commands_for(repository)
        if selection.commands.test and not profile.takes_accepted_tests(repository):
            yield f"The profile {profile.name} has its own `test` for {repository}, and will not run these commands."
        elif selection.commands.setup and own_setup:
            yield f"The profile {profile.name} has its own `setup` for {repository}, which runs instead of this one."


def _fetch_selections(
    terminal: Terminal, environment: Mapping[str, str], accepted: Mapping[RepoName, CommandList]
) -> dict[RepoName, Selection | Outage]:
    """Fetch the proposal for each repository with the user's token, or the reason why it cannot be read."""
    if not accepted:
        return {}
    from bot.runner.github.sender import RunnerGitHub  # noqa: PLC0415 githubkit takes long to import

    settings = read_settings(environment, complete=False)
    refuse_token_redirect(settings, terminal.environment)
    auth = build_user_auth(settings.github_host, environment, terminal.redaction.add, "`ecos run tests`")
    has_program = cache(partial(is_program_usable, environment=environment))

    async def fetch_or_explain(github: RunnerGitHub, repository: RepoName) -> Selection | Outage:
        try:
            return await fetch_proposal(github, repository, has_program, accepted[repository])
        except Outage as outage:
            return outage

    async def fetch_all() -> list[Selection | Outage]:
        async with RunnerGitHub(settings.github_api_url, auth) as github:
            return await asyncio.gather(*(fetch_or_explain(github, repository) for repository in accepted))

    results = asyncio.run(fetch_all())
    outages = [
        result for result in results if isinstance(result, Outage) and not isinstance(result, UnreadableRepository)
    ]
    if len(outages) == len(results):
        raise outages[0]
    return dict(zip(accepted, results, strict=True))


def confirm_test_proposals(proposals: ProposedTests, environment: Mapping[str, str], *, accept: bool = False) -> bool:
    """Show the proposed commands, and save them if the user accepts. Return whether they were saved."""
    print_safe_text("These commands would test an agent's work before it is pushed. They run the repository's code.")
    rows = [
        (f"  {name}", label, format_command(command))
        for name, steps in proposals.steps.items()
        for label, commands in (("set-up", steps.setup), ("test", steps.test))
        for command in commands or ()
    ]
    print_safe_text("\n".join((*align_columns(rows), *proposals.notes)))
    accepted = load_accepted_tests(environment)
    if known := [name for name in proposals.steps if name.casefold() in accepted]:
        print_safe_text(f"They come after the commands that you have accepted for {', '.join(known)}.")
    print_safe_text(
        "With fixed commands of the same tools, ecos also links unmerged libraries for these tests, "
        "and moves their pins after a merge."
    )
    if not (accept or (has_terminal() and click.confirm("Use them?", default=True))):
        return False
    for name, steps in proposals.steps.items():
        add_accepted_commands(name, steps, environment)
    print_safe_text(f"Saved in {locate_accepted_tests(environment)}")
    return True
