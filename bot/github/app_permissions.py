"""Lists the permissions and events that the App needs, and finds those that an installation lacks.

``app.yml`` asks for exactly the needed ones, and ``tests/test_tidy.py`` gives the reason for each. GitHub always
sends the events about installations, so they are not listed here.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Literal

from bot.basics.vocabulary import InstallationId
from bot.github.objects import GitHubInstallation
from bot.github.port import Call, Outcome
from bot.github.pulls import Send
from bot.github.reader import parse_answer
from bot.record.observed import MissingAppPermissions

PERMISSIONS: Mapping[str, Literal["read", "write"]] = {
    "metadata": "read",
    "issues": "write",
    "pull_requests": "write",
    "checks": "write",
    "contents": "read",
    "actions": "read",
    "merge_queues": "read",
    "statuses": "read",
}
MERGE_PERMISSIONS: Mapping[str, Literal["write"]] = {"contents": "write", "actions": "write", "workflows": "write"}
"""What the owner of an App may add so that it can merge, and run workflows again."""
EVENTS = (
    *("issues", "issue_comment", "pull_request", "repository"),
    *("sub_issues", "issue_dependencies"),
    *("pull_request_review", "pull_request_review_comment"),
    *("check_run", "merge_group", "push", "workflow_run", "status"),
)
OPTIONAL_GRANTS = frozenset(
    (
        *("checks", "contents", "actions", "merge_queues", "statuses"),
        *("pull_request_review", "pull_request_review_comment"),
        *("check_run", "merge_group", "push", "workflow_run", "status"),
    )
)
"""The permissions and events that an App lacks if it was registered for an older ecos. Everything else works
without them.
"""
EFFECT_IF_MISSING: Mapping[str, str] = {
    "metadata: read": "nobody's access is known, so no command works",
    "issues: write": "nothing is written on issues",
    "pull_requests: write": "nothing is written on pull requests, and comments on their code are not read",
    "issues": "new and edited issues are not noticed",
    "issue_comment": "comments are not read, and commands in them do nothing",
    "pull_request": "new, edited and merged pull requests are not noticed",
    "repository": "new names of repositories are noticed late",
    "sub_issues": "sub-issues that people add are not noticed",
    "issue_dependencies": "dependencies that people add are not noticed",
    "pull_request_review": "reviews are not read",
    "pull_request_review_comment": "new comments on code are not read",
    "checks: write": "pull requests get no checks",
    "contents: read": "settings in repositories are not read",
    "actions: read": "failed workflows are neither shown nor repaired",
    "merge_queues: read": "checks do not pass in a merge queue",
    "statuses: read": "failed commit statuses are neither shown nor repaired",
    "status": "failed commit statuses are neither shown nor repaired",
    "check_run": "the buttons of checks do nothing, and failed checks of other CI are not repaired",
    "merge_group": "checks do not pass in a merge queue",
    "push": "changed settings in repositories are noticed late",
    "workflow_run": "failed workflows are neither shown nor repaired",
}
"""What does not work without each permission and event."""
_ACCESS_LEVEL_RANK = {"read": 1, "write": 2, "admin": 3}


class InstallationGrant(GitHubInstallation, kw_only=True):
    """An installation together with the permissions and events that it grants to the App."""

    permissions: dict[str, str]
    events: tuple[str, ...] | None = None


async def fetch_unwritable(send: Send, installation: InstallationId, names: Iterable[str]) -> list[str]:
    """Fetch which of the permissions ``names`` the App may not write with. Raises Outage, such as NotOffered."""
    grant = parse_answer(await send(build_installation_grant_call(installation)), InstallationGrant, "an installation")
    return [name for name in names if grant.permissions.get(name) != "write"]


def find_missing_permissions(granted: Mapping[str, str]) -> Iterator[str]:
    """Yield the names of the needed permissions that ``granted`` does not cover."""
    for name, level in PERMISSIONS.items():
        if _ACCESS_LEVEL_RANK.get(granted.get(name, ""), 0) < _ACCESS_LEVEL_RANK[level]:
            yield name


def build_installation_grant_call(installation: InstallationId) -> Call:
    """Build the request for an installation with its permissions and events.

    https://docs.github.com/rest/apps/apps#get-an-installation-for-the-authenticated-app
    """
    return Call(None, "GET", f"/app/installations/{installation}")


def read_missing_grants(outcome: Outcome) -> MissingAppPermissions:
    """Return the needed permissions and events that the installation lacks. Raises Outage if GitHub gives no
    usable answer.
    """
    grant = parse_answer(outcome, InstallationGrant, "an installation")
    return MissingAppPermissions(
        tuple(f"{name}: {PERMISSIONS[name]}" for name in find_missing_permissions(grant.permissions)),
        tuple(event for event in EVENTS if event not in (grant.events or ())),
    )
