"""Which coding agent ``ecos up`` starts, and what the user is told before its first run."""

import os
from collections.abc import Iterator, Mapping
from pathlib import Path

from bot.cli.client.ledger import Opened
from bot.cli.output.formatting import one_line
from bot.errors import Misconfigured
from bot.features.claims.barriers import find_policy_barrier
from bot.runner.agents.launch import LaunchJob
from bot.runner.agents.profiles import Profile, list_user_profile_names, load_profile, load_profiles
from bot.runner.git.program import check_git_version
from bot.state.views import get_issue_ref
from bot.vocabulary import IssueId, RepoName
from bot.work.status import is_workable

NONE = "none"
LISTED = 10


def find_agents(environment: Mapping[str, str]) -> list[str]:
    """Return the profiles whose program is installed, the user's own first. Raises Misconfigured."""
    profiles = load_profiles(None, environment)
    names = dict.fromkeys((*list_user_profile_names(environment), *profiles))
    return [name for name in names if _is_installed(profiles[name], environment)]


def _is_installed(profile: Profile, environment: Mapping[str, str]) -> bool:
    try:
        _check_program(profile, environment)
    except Misconfigured:
        return False
    return True


def _check_program(profile: Profile, environment: Mapping[str, str]) -> None:
    nowhere = Path(os.devnull)
    job = LaunchJob(
        profile=profile,
        repository="",
        workspace=nowhere,
        clone=nowhere,
        folder=nowhere,
        log=nowhere,
        environment=environment,
    )
    job.resolve_program(job.build_agent_command())


def read_agent(answer: str, environment: Mapping[str, str]) -> str:
    """Return the profile's name, or ``none``. Raises Misconfigured if it could not start."""
    name = answer.strip().casefold()
    if name != NONE:
        profile = load_profile(name, None, environment)
        check_git_version()
        _check_program(profile, environment)
    return name


def list_agent_issues(ledger: Opened) -> list[IssueId]:
    """Return the open issues that the policy lets an agent take once they are ready."""
    state = ledger.state
    issues = (item for item in state.items if is_workable(item, state))
    return sorted(item for item in issues if find_policy_barrier(item, state) is None)


def describe_agent_issues(ledger: Opened) -> Iterator[str]:
    """Say which issues an agent would start."""
    issues = list_agent_issues(ledger)
    audience = ledger.audience()
    label = ledger.state.policy.agent_rules.label
    which = f"issues with the label {label}" if label else "all issues"
    if not issues:
        yield f"An agent takes {which}, and those on which you press Run. None would start now."
        return
    yield f"An agent takes {which} when they are ready, and those on which you press Run:"
    for item in issues[:LISTED]:
        title = one_line(audience.get_title_text(item) or "")
        yield f"  {get_issue_ref(ledger.state, item)}  {title}  ({audience.work.get_status(item).value})"
    if issues[LISTED:]:
        yield f"  and {len(issues[LISTED:])} more"


def list_busy_repositories(ledger: Opened) -> list[RepoName]:
    """Return the repositories where an agent will probably work: first by its issues, then by the last change."""
    state = ledger.state
    newest_first = sorted(state.items, key=lambda item: -state.items[item].updated_at)
    issues = (*list_agent_issues(ledger), *newest_first)
    return [
        *dict.fromkeys(
            state.repositories[item.repo].snapshot.name
            for item in issues
            if is_workable(item, state)
        )
    ]
