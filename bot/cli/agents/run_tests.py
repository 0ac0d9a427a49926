"""The command ``ecos run tests``, which proposes a test command for a repository and saves it if the user accepts."""

import asyncio
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, partial

import click

from bot.cli.output.formatting import align_columns, print_safe_text
from bot.cli.terminal import Terminal, pass_settings
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth, refuse_token_redirect
from bot.errors import Outage, UserMistake
from bot.runner.agents.accepted_tests import add_accepted_commands
from bot.runner.agents.launch import format_command
from bot.runner.agents.profiles import RepositorySteps, load_accepted_tests, locate_accepted_tests
from bot.runner.agents.proposed_tests import is_program_usable, propose_tests
from bot.runner.default_branch_files import fetch_default_branch_files
from bot.runner.pulls import UnreadableRepository
from bot.system.terminal import has_terminal
from bot.toolchains.toolchain import ProjectFiles
from bot.vocabulary import RepoName


@dataclass(slots=True)
class ProposedTests:
    """The commands that ecos proposes for some repositories, and the repositories that get none."""

    steps: dict[str, RepositorySteps] = field(default_factory=dict)
    unfitting: list[str] = field(default_factory=list)
    """The repositories that have no tests which the installed programs can run."""
    unreadable: dict[str, Outage] = field(default_factory=dict)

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


@click.command("tests", short_help="Propose a test command for a repository.")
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
    """Propose a test command for each repository, judging by its files: uv, pip, npm, pnpm, cargo, go or make.

    A proposed command is run on agents' work only after you accept it, and only if the profile has no test command
    for that repository.

    A COMMAND is written as in "cd frontend && CI=true npm test", although no shell runs it. "none" empties a list.
    """
    if ask_agent or setup or test or agent:
        from bot.cli.agents.repository_commands import changing  # noqa: PLC0415 the runner takes long to import

        named = [str(_parse_repository_name(word)) for word in repositories]
        request = changing.ChangeRequest(named, agent, setup, test, ask_agent=ask_agent, accept=accept)
        return changing.change_commands(environment, request)
    accepted = load_accepted_tests(environment)
    file = locate_accepted_tests(environment)
    names = [*dict.fromkeys(_parse_repository_name(word.casefold()) for word in repositories)]
    new_names = [name for name in names if str(name) not in accepted]
    proposals = fetch_test_proposals(click.get_current_context().obj, environment, new_names)
    problems = proposals.describe_gaps()
    if known_names := [str(name) for name in names if name not in new_names]:
        verb = "has" if len(known_names) == 1 else "have"
        problems.append(f"{', '.join(known_names)} {verb} a test command already: change it in {file}")
    if proposals.steps and not confirm_test_proposals(proposals.steps, environment, accept=accept):
        problems.append("Nothing was saved. To accept without a question, add --accept.")
    if problems:
        raise UserMistake("\n".join(problems))
    return None


def _parse_repository_name(word: str) -> RepoName:
    if not re.fullmatch(r"[\w-]+/(?!\.\.?$)[\w.-]+", word, re.ASCII):
        raise click.UsageError(f"{word!r} is no repository: write OWNER/REPO")
    return RepoName(*word.split("/"))


def fetch_test_proposals(
    terminal: Terminal, environment: Mapping[str, str], repositories: Sequence[RepoName]
) -> ProposedTests:
    """Propose set-up and test commands for ``repositories``, by their files on GitHub and the installed programs.

    Raises Outage if GitHub answers for none of them.
    """
    proposals = ProposedTests()
    if not repositories:
        return proposals
    results = asyncio.run(_fetch_files(terminal, environment, repositories))
    outages = [
        result for result in results if isinstance(result, Outage) and not isinstance(result, UnreadableRepository)
    ]
    if len(outages) == len(results):
        raise outages[0]
    has_program = cache(partial(is_program_usable, environment=environment))
    for name, result in zip(map(str, repositories), results, strict=True):
        if isinstance(result, Outage):
            proposals.unreadable[name] = result
        elif steps := propose_tests(result, has_program):
            proposals.steps[name] = steps
        else:
            proposals.unfitting.append(name)
    return proposals


async def _fetch_files(
    terminal: Terminal, environment: Mapping[str, str], repositories: Sequence[RepoName]
) -> list[ProjectFiles | Outage]:
    """Fetch the files of each repository with the user's token, or the reason why they cannot be read."""
    from bot.runner.github import RunnerGitHub  # noqa: PLC0415 githubkit takes long to import

    settings = read_settings(environment, complete=False)
    refuse_token_redirect(settings, terminal.environment)
    auth = build_user_auth(settings.github_host, environment, terminal.redaction.add, "`ecos run tests`")
    async with RunnerGitHub(settings.github_api_url, auth) as github:

        async def fetch_or_explain(repository: RepoName) -> ProjectFiles | Outage:
            try:
                return await fetch_default_branch_files(github, repository)
            except Outage as outage:
                return outage

        return await asyncio.gather(*map(fetch_or_explain, repositories))


def confirm_test_proposals(
    proposals: Mapping[str, RepositorySteps], environment: Mapping[str, str], *, accept: bool = False
) -> bool:
    """Show the proposed test commands, and save them if the user accepts. Return whether they were saved."""
    print_safe_text("These commands would test an agent's work before it is pushed. They run the repository's code.")
    rows = [(f"  {name}", _format_steps(steps)) for name, steps in proposals.items()]
    print_safe_text("\n".join(align_columns(rows)))
    print_safe_text(
        "With fixed commands of the same tools, ecos also links unmerged libraries for these tests, "
        "and moves their pins after a merge."
    )
    if not (accept or (has_terminal() and click.confirm("Use them?", default=True))):
        return False
    for name, steps in proposals.items():
        add_accepted_commands(name, steps, environment)
    print_safe_text(f"Saved in {locate_accepted_tests(environment)}")
    return True


def _format_steps(steps: RepositorySteps) -> str:
    return ", then ".join(map(format_command, (*(steps.setup or ()), *(steps.test or ()))))
