"""A survey records the repositories of configured owners, and drops one only when GitHub confirms that it is gone."""

from functools import cache

import pytest

from bot.basics.vocabulary import RepoId, RepoName, Visibility
from bot.github import reader
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.records import Repository
from bot.lab.sandbox.model.store import Store
from bot.record.inbound import InstallationChanged
from bot.record.payload import Received
from bot.record.policy import Policy
from tests.choice import mark_long_except
from tests.replica.harness import ReplicaHarness, build_seeded_store, build_test_policy

pytestmark = pytest.mark.slow

REPOSITORIES = "/installation/repositories"
PAGE = 100
"""Repositories of one page; the owner has more."""


@cache
def town() -> Store:
    """The harness, grown to two pages of repositories."""
    store = build_seeded_store()
    owner = store.logins["gerivdb"]
    for number in range(PAGE + 20):
        store, fresh = store.fresh()
        repo = Repository(RepoId(fresh), owner, f"yard{number}", Visibility.PUBLIC, store.app.created_at)
        store = store.with_repository(repo)
    return store


def logins(harness: ReplicaHarness) -> set[str]:
    return {account.login for account in harness.state.installations.values()}


def owners_heard_of(harness: ReplicaHarness) -> set[str]:
    inbounds = [payload.inbound for payload in harness.list_payloads() if isinstance(payload, Received)]
    return {inbound.account.login for inbound in inbounds if isinstance(inbound, InstallationChanged)}


def listed(harness: ReplicaHarness) -> list[str]:
    """Whose repositories were listed, in order, a row for each page."""
    return [
        entry.caller for entry in harness.world.journal if isinstance(entry, Requested) and entry.path == REPOSITORIES
    ]


@pytest.mark.parametrize(
    "adopted", [build_test_policy(owners=["GeriVDB"], adopted=["gerivdb"]), None], ids=["listed", "first"]
)
def test_repositories_of_unconfigured_owner_are_not_listed(adopted: Policy | None) -> None:
    harness = ReplicaHarness(policy=adopted)
    harness.run_until_idle()

    assert owners_heard_of(harness) == logins(harness) == {"gerivdb"}
    assert {repository.installation for repository in harness.state.repositories.values()} == set(
        harness.state.installations
    )
    assert len(set(listed(harness))) == 1


def test_webhook_of_unconfigured_owner_adds_no_installation_and_gets_no_reply() -> None:
    harness = ReplicaHarness(policy=build_test_policy(owners=["gerivdb"], adopted=["gerivdb"]))
    harness.run_until_idle()
    harness.comment("tom", "partner/Shop#5", "Depends on WAZAA#31\n\n/ecos help")
    harness.run_until_idle()

    assert logins(harness) == {"gerivdb"}
    assert harness.list_reply_texts("partner/Shop#5") == []


def surveyed_anew(harness: ReplicaHarness) -> None:
    """A new term begins, and the first page of the first list is read."""
    harness.crash_and_restart()
    before = len(listed(harness))
    while len(listed(harness)) == before:
        harness.step()


def second_page_at(harness: ReplicaHarness) -> RepoName:
    """The repository with which the second page begins."""
    store = harness.world.store
    (installation,) = [
        candidate for candidate in store.installations.values() if candidate.account == store.logins["gerivdb"]
    ]
    return store.full_name(store.covered(installation)[PAGE])


def test_repository_that_shifts_to_already_read_page_is_not_treated_as_deleted() -> None:
    harness = ReplicaHarness(store=town())
    harness.run_until_idle()
    known = set(harness.state.repos_by_name)
    pushed = second_page_at(harness)
    surveyed_anew(harness)
    harness.act(acts.DeleteRepository("anna", RepoName("gerivdb", "Vault")))
    harness.run_until_idle()

    assert known - set(harness.state.repos_by_name) == {RepoName("gerivdb", "vault")}
    assert harness.state.find_repository_by_name(pushed) is not None


def test_no_repository_is_missed_when_one_is_added_and_one_deleted_during_pagination() -> None:
    """The number of repositories is the same on both pages and that of the list, though one is missing in it."""
    harness = ReplicaHarness(store=town())
    harness.run_until_idle()
    pushed = second_page_at(harness)
    surveyed_anew(harness)
    harness.act(acts.DeleteRepository("anna", RepoName("gerivdb", "Vault")))
    store, fresh = harness.world.store.fresh()
    new = Repository(RepoId(fresh), store.logins["gerivdb"], "late", Visibility.PUBLIC, harness.now)
    harness.world.store = store.with_repository(new)
    harness.run_until_idle()

    assert harness.state.find_repository_by_name(pushed) is not None
    assert harness.state.find_repository_by_name(RepoName("gerivdb", "late")) is not None


def test_repository_added_during_pagination_causes_no_duplicates() -> None:
    harness = ReplicaHarness(store=town())
    everything = tuple(harness.world.store.full_name(covered) for covered in _covered(harness))
    harness.act(acts.ChooseRepositories("anna", "gerivdb", everything[1:]))
    harness.world.due_webhooks(harness.now)
    while len(listed(harness)) == 0:
        harness.step()
    harness.act(acts.ChooseRepositories("anna", "gerivdb", everything))
    harness.world.due_webhooks(harness.now)
    harness.run_until_idle()

    inbounds = [payload.inbound for payload in harness.list_payloads() if isinstance(payload, Received)]
    added = [
        repository.name
        for inbound in inbounds
        if isinstance(inbound, InstallationChanged) and inbound.account.login == "gerivdb"
        for repository in inbound.added
    ]
    assert len(added) == len(set(added))


def _covered(harness: ReplicaHarness) -> tuple[Repository, ...]:
    store = harness.world.store
    owner = store.logins["gerivdb"]
    (installation,) = [candidate for candidate in store.installations.values() if candidate.account == owner]
    return store.covered(installation)


@pytest.mark.parametrize(
    "how", mark_long_except(["deleted", "not chosen any more", "its name is another's"], "deleted")
)
def test_repository_removed_during_downtime_is_dropped_after_restart(how: str) -> None:
    harness = ReplicaHarness(store=town())
    harness.run_until_idle()
    old = harness.state.find_repository_by_name(RepoName("gerivdb", "yard7"))
    assert old is not None
    _take_away(harness, old.snapshot.name, how)
    for hook in harness.world.due_webhooks(harness.now):
        harness.world.delivered(hook, 0, harness.now)
    harness.crash_and_restart()
    harness.run_until_idle()

    assert old.snapshot.id not in harness.state.repositories
    assert (harness.state.find_repository_by_name(old.snapshot.name) is None) is (how != "its name is another's")


def _take_away(harness: ReplicaHarness, name: RepoName, how: str) -> None:
    if how == "not chosen any more":
        store = harness.world.store
        kept = tuple(store.full_name(repository) for repository in _covered(harness))
        left = tuple(other_name for other_name in kept if other_name != name)
        harness.act(acts.ChooseRepositories("anna", "gerivdb", left))
        return
    harness.act(acts.DeleteRepository("gerivdb", name))
    if how == "its name is another's":
        store, fresh = harness.world.store.fresh()
        new = Repository(RepoId(fresh), store.logins["gerivdb"], name.name, Visibility.PUBLIC, harness.now)
        harness.world.store = store.with_repository(new)


@pytest.mark.long
def test_repository_skipped_by_pagination_is_dropped_when_direct_lookup_is_disabled(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(reader, "read_installation", lambda _: None)
    harness = ReplicaHarness(store=town())
    harness.run_until_idle()
    pushed = second_page_at(harness)
    surveyed_anew(harness)
    harness.act(acts.DeleteRepository("anna", RepoName("gerivdb", "Vault")))
    harness.run_until_idle()

    assert harness.state.find_repository_by_name(pushed) is None
