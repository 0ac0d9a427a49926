"""Reads who has which role in a repository, with one request for a hundred people."""

from bot.github import reader
from bot.github.fields import objects
from bot.github.port import Call, Outcome
from bot.vocabulary import ROLES, InstallationId, Permission, RepoName, UserId


def collaborators_call(installation: InstallationId, repo: RepoName) -> Call:
    """https://docs.github.com/rest/collaborators/collaborators#list-repository-collaborators."""
    path = f"{reader.repository_path(repo)}/collaborators"
    return Call(installation, "GET", path, (("per_page", "100"),))


def read_collaborators(outcome: Outcome) -> dict[UserId, Permission | None]:
    """One page. ``None`` for a role that an organization made itself. Raises Outage: NotOffered if it is refused."""
    what = "collaborators"
    listed = objects(reader.good(reader.spoken(outcome, what), what).body, what)
    return {
        UserId(one.number("id")): ROLES.get(one.text("role_name")) if one.has("role_name") else None
        for one in listed
    }
