"""The command ``ecos run tests``, which proposes a test command for a repository and saves it if the user accepts."""

import asyncio
import os
import re
from collections.abc import Mapping, Sequence

import click

from bot.cli.output.formatting import align_columns, print_safe_text
from bot.cli.terminal import Terminal, pass_settings
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth, refuse_token_redirect
from bot.errors import UserMistake
from bot.runner.agents.profiles import RepositorySteps, load_accepted_tests, locate_accepted_tests
from bot.runner.agents.proposed_tests import accept_tests, propose_tests
from bot.system.places import find_command
from bot.system.terminal import has_terminal, shell_join
from bot.vocabulary import RepoName


@click.command("tests", short_help="Propose a test command for a repository.")
@click.argument("repositories", metavar="OWNER/REPO...", nargs=-1, required=True)
@click.option("--accept", is_flag=True, help="Accept what is proposed, without a question.")
@pass_settings
def tests_command(
    environment: Mapping[str, str], repositories: tuple[str, ...], accept: bool
) -> None:
    """Propose a test command for each repository, judging by its files: uv, pytest, npm, cargo, go or make.

    A proposed command is run on agents' work only after you accept it, and only if the profile has no test command
    for that repository.
    """
    accepted = load_accepted_tests(environment)
    file = locate_accepted_tests(environment)
    names = [*dict.fromkeys(_parse_repository_name(word.casefold()) for word in repositories)]
    for name in names:
        if str(name) in accepted:
            raise UserMistake(f"{name} has a test command already: change it in {file}")
    proposals = fetch_test_proposals(click.get_current_context().obj, environment, names)
    if missing := [str(name) for name in names if str(name) not in proposals]:
        raise UserMistake(
            f"No test command fits both the files of {', '.join(missing)} and the programs on the PATH. "
            f"Check the name, or write a line such as `{missing[0]}: {{test: [make, check]}}` into {file}"
        )
    if not confirm_test_proposals(proposals, environment, accept=accept):
        raise UserMistake("Nothing was saved. To accept without a question, add --accept.")


def _parse_repository_name(word: str) -> RepoName:
    if not re.fullmatch(r"[\w-]+/(?!\.\.?$)[\w.-]+", word, re.ASCII):
        raise click.UsageError(f"{word!r} is no repository: write OWNER/REPO")
    return RepoName(*word.split("/"))


def fetch_test_proposals(
    terminal: Terminal, environment: Mapping[str, str], repositories: Sequence[RepoName]
) -> dict[str, RepositorySteps]:
    """Return proposed set-up and test commands by repository name, based on each repository's files on GitHub.

    A repository is left out if nothing fits it, or if the test program is not installed. Raises Outage.
    """
    listings = asyncio.run(_fetch_file_lists(terminal, environment, repositories))
    folders = os.get_exec_path(environment)
    proposals = {}
    for repository, files in zip(repositories, listings, strict=True):
        steps = propose_tests(files)
        if steps and steps.test and find_command(steps.test[0][0], folders):
            proposals[str(repository)] = steps
    return proposals


async def _fetch_file_lists(
    terminal: Terminal, environment: Mapping[str, str], repositories: Sequence[RepoName]
) -> list[set[str]]:
    """Fetch the names of the top-level files of each repository from GitHub, with the user's token."""
    from bot.runner.github import RunnerGitHub  # noqa: PLC0415 githubkit takes long to import
    from bot.runner.pulls import PullRequestClient  # noqa: PLC0415

    settings = read_settings(environment, complete=False)
    refuse_token_redirect(settings, terminal.environment)
    auth = build_user_auth(
        settings.github_host, environment, terminal.redaction.add, "`ecos run tests`"
    )
    async with RunnerGitHub(settings.github_api_url, auth) as github:
        pulls = PullRequestClient(github, settings.github_api_url, lambda: auth.token.value)
        return await asyncio.gather(*map(pulls.list_root_files, repositories))


def confirm_test_proposals(
    proposals: Mapping[str, RepositorySteps],
    environment: Mapping[str, str],
    *,
    accept: bool = False,
) -> bool:
    """Show the proposed test commands, and save them if the user accepts. Return whether they were saved."""
    print_safe_text(
        "These commands would test an agent's work before it is pushed. They run the repository's code."
    )
    rows = [(f"  {name}", _format_steps(steps)) for name, steps in proposals.items()]
    print_safe_text("\n".join(align_columns(rows)))
    if not (accept or (has_terminal() and click.confirm("Use them?", default=True))):
        return False
    accept_tests(proposals, environment)
    print_safe_text(f"Saved in {locate_accepted_tests(environment)}")
    return True


def _format_steps(steps: RepositorySteps) -> str:
    return ", then ".join(map(shell_join, (*(steps.setup or ()), *(steps.test or ()))))
