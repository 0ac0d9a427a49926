"""Finds the coding agents that ``ecos up`` can start, and describes what one would work on before its first run."""

import os
from collections.abc import Iterator, Mapping
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.cli.client.ledger import LedgerView
from bot.cli.output.formatting import collapse_whitespace
from bot.config.variables import NO_AGENT
from bot.features.agents.claims.barriers import list_agent_issues
from bot.record.reverts import REVERT_PROFILE
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profiles import list_user_profile_names, load_profile, load_profiles
from bot.runner.git.program import check_git_version
from bot.state.views import get_issue_ref

MAX_LISTED_ISSUES = 10


def find_installed_agents(environment: Mapping[str, str]) -> list[str]:
    """Return the profiles whose program is installed, the user's own first. Raises Misconfigured."""
    profiles = load_profiles(None, environment)
    names = dict.fromkeys((*list_user_profile_names(environment), *profiles))
    return [name for name in names if not profiles[name].script and _is_installed(profiles[name], environment)]


def _is_installed(profile: AgentLaunchProfile, environment: Mapping[str, str]) -> bool:
    try:
        check_agent_program(profile, environment)
    except Misconfigured:
        return False
    return True


def check_agent_program(profile: AgentLaunchProfile, environment: Mapping[str, str]) -> None:
    """Raise Misconfigured if the program that ``profile`` starts cannot be found."""
    null_path = Path(os.devnull)
    job = LaunchSpec(
        profile=profile,
        repository="",
        workspace=null_path,
        clone=null_path,
        folder=null_path,
        log=null_path,
        environment=environment,
    )
    job.resolve_agent_command()


def parse_agent_choice(answer: str, environment: Mapping[str, str]) -> str:
    """Return the name of the profile that the user chose, or ``none``. Raises Misconfigured if it could not start."""
    name = answer.strip().casefold()
    if name != NO_AGENT:
        profile = load_profile(name, None, environment)
        if name == REVERT_PROFILE:
            raise Misconfigured(f"`ecos up` starts {name} by itself. As the agent, choose a coding agent, or none")
        if profile.script:
            option = "--copy" if profile.makes_copies else f"--script {name}"
            raise Misconfigured(
                f"{name} is a script, which `ecos up` starts by itself after a split with {option}. "
                "As the agent, choose a coding agent, or none"
            )
        check_git_version()
        check_agent_program(profile, environment)
    return name


def describe_agent_issues(ledger: LedgerView) -> Iterator[str]:
    """Yield lines that tell the user which issues an agent would start."""
    issues = list_agent_issues(ledger.state)
    audience = ledger.build_audience()
    label = ledger.state.policy.agent_rules.runner_label
    eligible = f"issues with the label {label}" if label else "all issues"
    if not issues:
        yield f"An agent works on the plans that you approve, and on {eligible}. None would start now."
        return
    yield f"An agent takes {eligible} when they are ready, and those on which you press Run:"
    for item in issues[:MAX_LISTED_ISSUES]:
        title = collapse_whitespace(audience.get_title_text(item) or "")
        yield f"  {get_issue_ref(ledger.state, item)}  {title}  ({audience.work.get_status(item).value})"
    if issues[MAX_LISTED_ISSUES:]:
        yield f"  and {len(issues[MAX_LISTED_ISSUES:])} more"
