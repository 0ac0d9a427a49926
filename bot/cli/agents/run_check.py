"""The command ``ecos run check``, which tries a profile on a trivial task, without an issue, and reports what works."""

import asyncio
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

import click

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import RepoName
from bot.cli.agents.likely_repositories import list_likely_agent_repositories
from bot.cli.client.ledger import open_ledger_view_or_empty
from bot.cli.output.formatting import print_safe_text, show_result
from bot.cli.terminal import Terminal, json_option, pass_settings
from bot.config.settings import read_settings
from bot.config.user_token import build_user_auth, refuse_token_redirect
from bot.record.plain import to_plain
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profiles import build_profile_loader
from bot.runner.git.program import Git, check_git_version
from bot.runner.github.pulls import PullRequestClient
from bot.runner.github.sender import RunnerGitHub
from bot.runner.profiles.check import ProfileDiagnosis, check_agent, check_push_access
from bot.runner.profiles.enrolment import format_wrapper_warning
from bot.runner.profiles.isolation import isolate_if_possible


@click.command("check", short_help="Try a profile on a trivial task.")
@click.argument("profile")
@click.option(
    "--repository",
    metavar="OWNER/NAME",
    help="Check that the token may push to this repository. The default is the one of yours with the newest push.",
)
@click.option(
    "--profiles",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="Read profiles from this file, not from your configuration folder.",
)
@json_option()
@pass_settings
def check_command(environment: Mapping[str, str], profile: str, repository: str | None, profiles: Path | None) -> int:
    """Have the agent of PROFILE create one file in a scratch repository, and say what works.

    It checks the program, its model, its tools, whether it reports a cost, and whether your token may push.
    The model is called, which may cost money. Nothing is written on GitHub, and no bot needs to run.
    """
    target = None if repository is None else _parse_repository_option(repository)
    tell = partial(print_safe_text, err=True)
    loaded_profile = isolate_if_possible(build_profile_loader(profile, profiles, environment), environment, tell)
    if loaded_profile.bubblewrap_obstacle and not loaded_profile.has_wrapper:
        tell(format_wrapper_warning(loaded_profile))
    check_git_version()
    tell(f"Giving {loaded_profile.name} a trivial task. This may take a few minutes.")
    with TemporaryDirectory(prefix="ecos-check-", ignore_cleanup_errors=True) as scratch:
        diagnoses = asyncio.run(_check_profile(environment, loaded_profile, target, Path(scratch).resolve()))
    works = all(diagnosis.verdict != "failed" for diagnosis in diagnoses)
    lines = [line for diagnosis in diagnoses for line in _format_diagnosis(diagnosis)]
    show_result({"ok": works, "checks": [to_plain(diagnosis) for diagnosis in diagnoses]}, lines)
    return 0 if works else 1


def _parse_repository_option(text: str) -> RepoName:
    if not re.fullmatch(r"[\w-]+/[\w.-]+", text, re.ASCII):
        raise click.BadParameter("write it with its owner, such as acme/api", param_hint="--repository")
    return RepoName(*text.split("/"))


async def _check_profile(
    environment: Mapping[str, str], profile: AgentLaunchProfile, repository: RepoName | None, scratch: Path
) -> list[ProfileDiagnosis]:
    """Check that the user's token may push and that the profile's agent works, and return the diagnoses."""
    terminal: Terminal = click.get_current_context().obj
    # First, so that the agent cannot have changed the folder in which git gets the token.
    push_diagnosis = await _check_push_access(environment, repository, scratch)
    return [*await check_agent(profile, terminal.environment, scratch), push_diagnosis]


async def _check_push_access(
    environment: Mapping[str, str], repository: RepoName | None, scratch: Path
) -> ProfileDiagnosis:
    """Check that the user has a GitHub token that may push to ``repository``."""
    terminal: Terminal = click.get_current_context().obj
    settings = read_settings(environment, complete=False)
    refuse_token_redirect(settings, terminal.environment)
    try:
        auth = build_user_auth(settings.github_host, environment, terminal.redaction.add, "`ecos run`")
    except Misconfigured as error:
        return ProfileDiagnosis("push", "failed", str(error))
    async with RunnerGitHub(settings.github_api_url, auth) as github:
        pulls = PullRequestClient(github, settings.github_api_url, lambda: auth.token.value)
        git = Git.from_user_environment(terminal.environment)
        return await check_push_access(pulls, repository, git, scratch, partial(_find_served_repository, environment))


def _find_served_repository(environment: Mapping[str, str]) -> RepoName | None:
    """Return the repository in which an agent will most likely work, if this user can read the bot's ledger."""
    with suppress(Misconfigured), open_ledger_view_or_empty(environment) as ledger:
        return next(iter(list_likely_agent_repositories(ledger)), None)
    return None


def _format_diagnosis(diagnosis: ProfileDiagnosis) -> Iterator[str]:
    yield f"{diagnosis.verdict:<8} {diagnosis.subject:<8} {diagnosis.detail}"
    yield from (f"    | {line}" for line in diagnosis.output)
