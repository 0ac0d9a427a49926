"""The command ``ecos run tests``, which proposes test commands for a repository and saves them if the user accepts."""

import re
from collections.abc import Mapping, Sequence
from contextlib import AbstractAsyncContextManager
from functools import partial

import click

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import RepoName
from bot.cli.agents.repository_commands import changing, naming, trying
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.output.formatting import print_safe_text
from bot.cli.output.questions import choose_rows, number_rows
from bot.cli.terminal import Terminal, pass_settings
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth, refuse_token_redirect
from bot.github.port import GitHub
from bot.runner.agents.launch import format_proposed_command
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profiles import load_accepted_tests, locate_accepted_tests
from bot.runner.github.sender import RunnerGitHub
from bot.runner.profiles.proposed_tests import ProposedTests, accept_commands, propose_tests
from bot.runner.profiles.recorded import list_likely_profile_names, load_local_profile
from bot.system.terminal import has_terminal


@click.command("tests", short_help="Propose test commands for a repository.")
@click.argument("repositories", metavar="OWNER/REPO...", nargs=-1, required=True)
@click.option("--accept", is_flag=True, help="Accept what is proposed, without a question.")
@click.option("--ask-agent", is_flag=True, help="Let your agent find the commands. That counts against its limits.")
@click.option("--setup", metavar="COMMAND", multiple=True, help="Replace the set-up. Repeat it for each command.")
@click.option("--test", metavar="COMMAND", multiple=True, help="Replace the tests. Repeat it for each command.")
@click.option("--agent", metavar="PROFILE", help="The profile that tries or finds the commands, if you have several.")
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
    plans. It knows uv, pip, Poetry, npm, pnpm, yarn, bun, cargo, go, Pester, make, just, Task, tox and nox.

    A proposed command is run on agents' work only after you accept it, and only if the profile has no test command
    for that repository. You can accept all of them, or some by their numbers. Those that you have accepted earlier
    stay.

    While the bot runs, accepted commands are tried on the base branch at once, and otherwise at their first use.
    A proposed command that has never worked makes no work wait.

    A COMMAND is written as in "cd frontend && CI=true npm test", although no shell runs it. "none" empties a list.
    """
    named = [str(_parse_repository_name(word)) for word in repositories]
    if ask_agent or setup or test:
        request = changing.ChangeRequest(named, agent, setup, test, ask_agent=ask_agent, accept=accept)
        return changing.change_commands(environment, request)
    current_names = naming.follow_renames_of_ledger(environment, named)
    names = [*dict.fromkeys(_parse_repository_name(name.casefold()) for name in current_names)]
    folder = locate_runner_folder(environment, None)
    profiles = [load_local_profile(agent, folder, environment)] if agent else load_likely_profiles(environment)
    proposals = fetch_test_proposals(click.get_current_context().obj, environment, names, profiles)
    problems = [*proposals.describe_gaps(), *proposals.settled.values()]
    if not proposals.steps:
        problems += proposals.notes
    elif accepted := confirm_test_proposals(proposals, environment, accept=accept):
        # A profile's own commands are not what was accepted. A proposal that fails stops no work, so it is no error.
        tried = [name for name in accepted if all(row.takes_accepted_tests(name) for row in profiles)]
        if tried:
            trying.try_saved_commands(environment, profiles[0].name if len(profiles) == 1 else "", tried)
    else:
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
    profiles: Sequence[AgentLaunchProfile],
) -> ProposedTests:
    """Propose commands for ``repositories``, and note which of ``profiles`` would not run them. Raises Outage."""
    open_github = partial(open_github_as_user, terminal, environment, "`ecos run tests`")
    return propose_tests(repositories, profiles, environment, open_github)


def open_github_as_user(
    terminal: Terminal, environment: Mapping[str, str], command: str
) -> AbstractAsyncContextManager[GitHub]:
    """Return a client with the user's token. Raises Misconfigured, which names ``command``, if there is none."""
    settings = read_settings(environment, complete=False)
    refuse_token_redirect(settings, terminal.environment)
    auth = build_user_auth(settings.github_host, environment, terminal.redaction.add, command)
    return RunnerGitHub(settings.github_api_url, auth)


def load_likely_profiles(environment: Mapping[str, str]) -> list[AgentLaunchProfile]:
    folder = locate_runner_folder(environment, None)
    return [load_local_profile(name, folder, environment) for name in list_likely_profile_names(folder, environment)]


def confirm_test_proposals(
    proposals: ProposedTests, environment: Mapping[str, str], *, accept: bool = False
) -> list[str]:
    """Show the proposed commands, and save those that the user accepts. Return the repositories that got some."""
    print_safe_text("These commands would test an agent's work before it is pushed. They run the repository's code.")
    commands = proposals.list_commands()
    rows = [
        (row.repository, "set-up" if row.is_set_up else "test", format_proposed_command(row.command))
        for row in commands
    ]
    print_safe_text("\n".join((*number_rows(rows), *proposals.notes)))
    accepted = load_accepted_tests(environment)
    if known := [name for name in proposals.steps if name.casefold() in accepted]:
        print_safe_text(f"They come after the commands that you have accepted for {', '.join(known)}.")
    print_safe_text(
        "If you accept, you also let ecos run the same tools when one of your repositories uses another: "
        "to test it with the other's unmerged changes, and to update the version that it requires once those are "
        "merged. No agent chooses the commands for that."
    )
    if not accept:
        commands = choose_rows("Use them?", commands) if has_terminal() else []
    if not commands:
        return []
    accept_commands(commands, environment)
    print_safe_text(f"Saved in {locate_accepted_tests(environment)}")
    return [*dict.fromkeys(row.repository for row in commands)]
