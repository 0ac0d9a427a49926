"""A survey takes in what is ours, and believes that something is gone only when GitHub says so of that very thing."""

from functools import cache

import pytest

from bot.github import reader
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.records import Repository
from bot.lab.sandbox.model.store import Store
from bot.record.inbound import InstallationChanged
from bot.record.payload import Received
from bot.record.policy import Policy
from bot.vocabulary import RepoId, RepoName, Visibility
from tests.replica.harness import ReplicaHarness, policy, seeded_store

REPOSITORIES = "/installation/repositories"
PAGE = 100
"""Repositories of one page; the owner has more."""


@cache
def town() -> Store:
    """The harness, grown to two pages of repositories."""
    store = seeded_store()
    owner = store.logins["gerivdb"]
    for number in range(PAGE + 20):
        store, fresh = store.fresh()
        repo = Repository(
            RepoId(fresh), owner, f"yard{number}", Visibility.PUBLIC, store.app.created_at
        )
        store = store.with_repository(repo)
    return store


def logins(harness: ReplicaHarness) -> set[str]:
    return {account.login for account in harness.state.installations.values()}


def owners_heard_of(harness: ReplicaHarness) -> set[str]:
    inbounds = [one.inbound for one in harness.payloads() if isinstance(one, Received)]
    return {one.account.login for one in inbounds if isinstance(one, InstallationChanged)}


def listed(harness: ReplicaHarness) -> list[str]:
    """Whose repositories were listed, in order, a row for each page."""
    return [
        entry.caller
        for entry in harness.world.journal
        if isinstance(entry, Requested) and entry.path == REPOSITORIES
    ]


@pytest.mark.parametrize(
    "adopted", [policy(owners=["GeriVDB"], adopted=["gerivdb"]), None], ids=["listed", "first"]
)
def test_an_owner_who_is_not_of_the_ecosystem_is_not_surveyed(adopted: Policy | None) -> None:
    harness = ReplicaHarness(policy=adopted)
    harness.flow()

    assert owners_heard_of(harness) == logins(harness) == {"gerivdb"}
    assert {one.installation for one in harness.state.repositories.values()} == set(
        harness.state.installations
    )
    assert len(set(listed(harness))) == 1


def test_a_webhook_of_an_owner_who_is_not_of_the_ecosystem_does_not_bring_it_in() -> None:
    harness = ReplicaHarness(policy=policy(owners=["gerivdb"], adopted=["gerivdb"]))
    harness.flow()
    harness.say("tom", "partner/Shop#5", "Depends on WAZAA#31\n\n/ecos help")
    harness.flow()

    assert logins(harness) == {"gerivdb"}
    assert harness.said("partner/Shop#5") == []


def surveyed_anew(harness: ReplicaHarness) -> None:
    """A new term begins, and the first page of the first list is read."""
    harness.die()
    before = len(listed(harness))
    while len(listed(harness)) == before:
        harness.step()


def second_page_at(harness: ReplicaHarness) -> RepoName:
    """The repository with which the second page begins."""
    store = harness.world.store
    (installation,) = [
        one for one in store.installations.values() if one.account == store.logins["gerivdb"]
    ]
    return store.full_name(store.covered(installation)[PAGE])


def test_a_repository_that_moved_to_a_page_already_read_is_not_taken_to_be_gone() -> None:
    harness = ReplicaHarness(store=town())
    harness.flow()
    known = set(harness.state.names)
    pushed = second_page_at(harness)
    surveyed_anew(harness)
    harness.act(acts.DeleteRepository("anna", RepoName("gerivdb", "Vault")))
    harness.flow()

    assert known - set(harness.state.names) == {RepoName("gerivdb", "vault")}
    assert harness.state.find_repository_by_name(pushed) is not None


def test_one_that_comes_and_one_that_goes_keep_the_count_and_hide_nothing() -> None:
    """The number of repositories is the same on both pages and that of the list, though one is missing in it."""
    harness = ReplicaHarness(store=town())
    harness.flow()
    pushed = second_page_at(harness)
    surveyed_anew(harness)
    harness.act(acts.DeleteRepository("anna", RepoName("gerivdb", "Vault")))
    store, fresh = harness.world.store.fresh()
    new = Repository(RepoId(fresh), store.logins["gerivdb"], "late", Visibility.PUBLIC, harness.now)
    harness.world.store = store.with_repository(new)
    harness.flow()

    assert harness.state.find_repository_by_name(pushed) is not None
    assert harness.state.find_repository_by_name(RepoName("gerivdb", "late")) is not None


def test_one_that_comes_between_two_pages_is_taken_in_once() -> None:
    harness = ReplicaHarness(store=town())
    everything = tuple(harness.world.store.full_name(one) for one in _covered(harness))
    harness.act(acts.ChooseRepositories("anna", "gerivdb", everything[1:]))
    harness.world.due_webhooks(harness.now)
    while len(listed(harness)) == 0:
        harness.step()
    harness.act(acts.ChooseRepositories("anna", "gerivdb", everything))
    harness.world.due_webhooks(harness.now)
    harness.flow()

    inbounds = [one.inbound for one in harness.payloads() if isinstance(one, Received)]
    added = [
        repository.name
        for one in inbounds
        if isinstance(one, InstallationChanged) and one.account.login == "gerivdb"
        for repository in one.added
    ]
    assert len(added) == len(set(added))


def _covered(harness: ReplicaHarness) -> tuple[Repository, ...]:
    store = harness.world.store
    owner = store.logins["gerivdb"]
    (one,) = [one for one in store.installations.values() if one.account == owner]
    return store.covered(one)


@pytest.mark.parametrize("how", ["deleted", "not chosen any more", "its name is another's"])
def test_a_repository_that_went_while_nobody_listened_is_gone(how: str) -> None:
    harness = ReplicaHarness(store=town())
    harness.flow()
    old = harness.state.find_repository_by_name(RepoName("gerivdb", "yard7"))
    assert old is not None
    _take_away(harness, old.snapshot.name, how)
    for hook in harness.world.due_webhooks(harness.now):
        harness.world.delivered(hook, 0, harness.now)
    harness.die()
    harness.flow()

    assert old.snapshot.id not in harness.state.repositories
    assert (harness.state.find_repository_by_name(old.snapshot.name) is None) is (
        how != "its name is another's"
    )


def _take_away(harness: ReplicaHarness, name: RepoName, how: str) -> None:
    if how == "not chosen any more":
        store = harness.world.store
        kept = tuple(store.full_name(one) for one in _covered(harness))
        left = tuple(one for one in kept if one != name)
        harness.act(acts.ChooseRepositories("anna", "gerivdb", left))
        return
    harness.act(acts.DeleteRepository("gerivdb", name))
    if how == "its name is another's":
        store, fresh = harness.world.store.fresh()
        new = Repository(
            RepoId(fresh), store.logins["gerivdb"], name.name, Visibility.PUBLIC, harness.now
        )
        harness.world.store = store.with_repository(new)


def test_the_list_alone_would_take_it_to_be_gone(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reader, "read_installation", lambda _: None)
    harness = ReplicaHarness(store=town())
    harness.flow()
    pushed = second_page_at(harness)
    surveyed_anew(harness)
    harness.act(acts.DeleteRepository("anna", RepoName("gerivdb", "Vault")))
    harness.flow()

    assert harness.state.find_repository_by_name(pushed) is None
