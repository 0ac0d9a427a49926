"""Builds a small state by hand, so that a pure rule can be tested without a log or a replica."""

from bot.basics.record import replace
from bot.basics.vocabulary import (
    DAY,
    HOUR,
    InstallationId,
    IssueId,
    ItemKind,
    ItemState,
    Permission,
    RepoName,
    Visibility,
)
from bot.orchestrator.inputs.situation import Situation
from bot.record.detail import Details
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.observed import AppIdentitySeen, DecisionObservations, PermissionSeen
from bot.record.policy import Policy
from bot.record.snapshots import Actor, ItemSnapshot, RepositorySnapshot
from bot.state.model import Absence, Account, Repository, State

TODAY = 20_000
NOW = TODAY * DAY + HOUR
ANNA = Actor(1, "anna")
BOB = Actor(2, "bob")
BOT = Actor(3, "helper[bot]", bot=True)
OWNER = Actor(7, "acme")
APP = AppIdentitySeen("ecos", 99, "github.com")
INSTALLATION = InstallationId(5)

API, WEB, DOCS = 1, 2, 3
"""The repositories of the owner acme. Only the last is public."""
API_NAME = RepoName("acme", "api")
WEB_NAME = RepoName("acme", "web")
DOCS_NAME = RepoName("acme", "docs")
ISSUE = IssueId(API, 1)
OTHER_ISSUE = IssueId(API, 2)
PULL = IssueId(API, 9)
WEB_ISSUE = IssueId(WEB, 1)
DOCS_ISSUE = IssueId(DOCS, 1)


def build_state(*rows, **policy):
    """Return a state with the repositories and the open items above, which Anna wrote, and with ``rows``."""
    state = State(policy=Policy(**policy), app=APP, recorded_at=NOW, applied_index=100)
    state.installations = state.installations.set(INSTALLATION, Account(OWNER.id, OWNER.login))
    for repo, name in ((API, API_NAME), (WEB, WEB_NAME), (DOCS, DOCS_NAME)):
        snapshot = RepositorySnapshot(repo, name, OWNER.id, Visibility.PUBLIC if repo == DOCS else Visibility.PRIVATE)
        state.repositories = state.repositories.set(repo, Repository(snapshot, INSTALLATION))
        state.repos_by_name = state.repos_by_name.set(name, repo)
    for item in (ISSUE, OTHER_ISSUE, PULL, WEB_ISSUE, DOCS_ISSUE):
        kind = ItemKind.PULL_REQUEST if item == PULL else ItemKind.ISSUE
        state.items = state.items.set(item, ItemSnapshot(item, kind, ItemState.OPEN, "title", "body", ANNA, 0, 0))
    return add_rows(state, *rows)


def add_rows(state, *rows):
    """Return ``state`` with ``rows``. Each has a table of a feature, a key and a value."""
    branch = state.create_branch()
    for table, key, value in rows:
        table.put(branch, key, value, None)
    return branch


def change_item(state, item, /, **fields):
    branch = state.create_branch()
    branch.items = state.items.set(item, replace(state.items[item], **fields))
    return branch


def change_repository(state, repo, **fields):
    branch = state.create_branch()
    branch.repositories = state.repositories.set(repo, replace(state.repositories[repo], **fields))
    return branch


def put_out_of_reach(state, repo):
    return change_repository(state, repo, absence=Absence(NOW, NOW))


def build_situation(state, roles=None, details=()):
    """Return the situation in which GitHub has reported ``roles``, which has a permission by person and repository."""
    seen = tuple(PermissionSeen(repo, person.id, role) for (person, repo), role in (roles or {}).items())
    return Situation("cause", DecisionObservations(NOW, APP, seen, details=Details(*details)), state)


def apply_facts(state, facts):
    return build_situation(state).with_facts_applied(tuple(facts)).known


def add_link(state, source, relation, target):
    link = Link(source, relation, target)
    return apply_facts(state, [LinkAddedByCommand(link, None, Provenance(ANNA.id, ANNA.login, Permission.ADMIN))])
