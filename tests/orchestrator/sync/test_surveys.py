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
from tests.replica.harness import Village, policy, village_store

REPOSITORIES = "/installation/repositories"
PAGE = 100
"""Repositories of one page; the town has more."""


@cache
def town() -> Store:
    """The village, grown to two pages of repositories."""
    store = village_store()
    owner = store.logins["gerivdb"]
    for number in range(PAGE + 20):
        store, fresh = store.fresh()
        repo = Repository(
            RepoId(fresh), owner, f"yard{number}", Visibility.PUBLIC, store.app.created_at
        )
        store = store.with_repository(repo)
    return store


def logins(village: Village) -> set[str]:
    return {account.login for account in village.state.installations.values()}


def owners_heard_of(village: Village) -> set[str]:
    inbounds = [one.inbound for one in village.payloads() if isinstance(one, Received)]
    return {one.account.login for one in inbounds if isinstance(one, InstallationChanged)}


def listed(village: Village) -> list[str]:
    """Whose repositories were listed, in order, a row for each page."""
    return [
        entry.caller
        for entry in village.world.journal
        if isinstance(entry, Requested) and entry.path == REPOSITORIES
    ]


@pytest.mark.parametrize(
    "adopted", [policy(owners=["GeriVDB"], adopted=["gerivdb"]), None], ids=["listed", "first"]
)
def test_an_owner_who_is_not_of_the_ecosystem_is_not_surveyed(adopted: Policy | None) -> None:
    village = Village(policy=adopted)
    village.flow()

    assert owners_heard_of(village) == logins(village) == {"gerivdb"}
    assert {one.installation for one in village.state.repositories.values()} == set(
        village.state.installations
    )
    assert len(set(listed(village))) == 1


def test_a_webhook_of_an_owner_who_is_not_of_the_ecosystem_does_not_bring_it_in() -> None:
    village = Village(policy=policy(owners=["gerivdb"], adopted=["gerivdb"]))
    village.flow()
    village.say("tom", "partner/Shop#5", "Depends on WAZAA#31\n\n/ecos help")
    village.flow()

    assert logins(village) == {"gerivdb"}
    assert village.said("partner/Shop#5") == []


def surveyed_anew(village: Village) -> None:
    """A new term begins, and the first page of the first list is read."""
    village.die()
    before = len(listed(village))
    while len(listed(village)) == before:
        village.step()


def second_page_at(village: Village) -> RepoName:
    """The repository with which the second page begins."""
    store = village.world.store
    (installation,) = [
        one for one in store.installations.values() if one.account == store.logins["gerivdb"]
    ]
    return store.full_name(store.covered(installation)[PAGE])


def test_a_repository_that_moved_to_a_page_already_read_is_not_taken_to_be_gone() -> None:
    village = Village(store=town())
    village.flow()
    known = set(village.state.names)
    pushed = second_page_at(village)
    surveyed_anew(village)
    village.act(acts.DeleteRepository("anna", RepoName("gerivdb", "Vault")))
    village.flow()

    assert known - set(village.state.names) == {RepoName("gerivdb", "vault")}
    assert village.state.named(pushed) is not None


def test_one_that_comes_and_one_that_goes_keep_the_count_and_hide_nothing() -> None:
    """The number of repositories is the same on both pages and that of the list, though one is missing in it."""
    village = Village(store=town())
    village.flow()
    pushed = second_page_at(village)
    surveyed_anew(village)
    village.act(acts.DeleteRepository("anna", RepoName("gerivdb", "Vault")))
    store, fresh = village.world.store.fresh()
    new = Repository(RepoId(fresh), store.logins["gerivdb"], "late", Visibility.PUBLIC, village.now)
    village.world.store = store.with_repository(new)
    village.flow()

    assert village.state.named(pushed) is not None
    assert village.state.named(RepoName("gerivdb", "late")) is not None


def test_one_that_comes_between_two_pages_is_taken_in_once() -> None:
    village = Village(store=town())
    everything = tuple(village.world.store.full_name(one) for one in _covered(village))
    village.act(acts.ChooseRepositories("anna", "gerivdb", everything[1:]))
    village.world.due_webhooks(village.now)
    while len(listed(village)) == 0:
        village.step()
    village.act(acts.ChooseRepositories("anna", "gerivdb", everything))
    village.world.due_webhooks(village.now)
    village.flow()

    inbounds = [one.inbound for one in village.payloads() if isinstance(one, Received)]
    added = [
        repository.name
        for one in inbounds
        if isinstance(one, InstallationChanged) and one.account.login == "gerivdb"
        for repository in one.added
    ]
    assert len(added) == len(set(added))


def _covered(village: Village) -> tuple[Repository, ...]:
    store = village.world.store
    owner = store.logins["gerivdb"]
    (one,) = [one for one in store.installations.values() if one.account == owner]
    return store.covered(one)


@pytest.mark.parametrize("how", ["deleted", "not chosen any more", "its name is another's"])
def test_a_repository_that_went_while_nobody_listened_is_gone(how: str) -> None:
    village = Village(store=town())
    village.flow()
    old = village.state.named(RepoName("gerivdb", "yard7"))
    assert old is not None
    _take_away(village, old.snapshot.name, how)
    for hook in village.world.due_webhooks(village.now):
        village.world.delivered(hook, 0, village.now)
    village.die()
    village.flow()

    assert old.snapshot.id not in village.state.repositories
    assert (village.state.named(old.snapshot.name) is None) is (how != "its name is another's")


def _take_away(village: Village, name: RepoName, how: str) -> None:
    if how == "not chosen any more":
        store = village.world.store
        kept = tuple(store.full_name(one) for one in _covered(village))
        left = tuple(one for one in kept if one != name)
        village.act(acts.ChooseRepositories("anna", "gerivdb", left))
        return
    village.act(acts.DeleteRepository("gerivdb", name))
    if how == "its name is another's":
        store, fresh = village.world.store.fresh()
        new = Repository(
            RepoId(fresh), store.logins["gerivdb"], name.name, Visibility.PUBLIC, village.now
        )
        village.world.store = store.with_repository(new)


def test_the_list_alone_would_take_it_to_be_gone(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reader, "read_installation", lambda _: None)
    village = Village(store=town())
    village.flow()
    pushed = second_page_at(village)
    surveyed_anew(village)
    village.act(acts.DeleteRepository("anna", RepoName("gerivdb", "Vault")))
    village.flow()

    assert village.state.named(pushed) is None
