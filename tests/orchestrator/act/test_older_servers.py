"""A GitHub that lacks a list or a feature, or does not give ecos a permission: only that does not work."""

from collections import Counter
from dataclasses import replace

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from bot.vocabulary import IssueId, RepoName
from tests.lab.sandbox.client import START
from tests.orchestrator.sync.test_import import lived_in, quietly
from tests.replica.harness import ECOSYSTEM, ReplicaHarness, seeded_store

FOR_EVER = 10**6
HOUR = 3_600_000
MINUTE = 60_000


def without(path: str, harness: ReplicaHarness | None = None) -> ReplicaHarness:
    """A harness whose GitHub answers so to the ``path``, for long enough that all else is done."""
    harness = harness or ReplicaHarness(store=lived_in(4))
    harness.world.faults = FaultPlan(rules=(Rule(Status(404), "*", path, times=FOR_EVER),))
    harness.wait(10 * MINUTE)
    return harness


def about(harness: ReplicaHarness, what: str) -> list[str]:
    return [line for line in harness.warnings if what in line]


def test_without_a_list_of_repositories_they_are_known_from_webhooks() -> None:
    harness = without("^/installation/repositories$")
    harness.say("tom", "WAZAA#29", "Depends on #31\n\n/ecos help")
    harness.wait(10 * MINUTE)

    assert len(harness.said("WAZAA#29")) == 1
    assert harness.links() >= {("WAZAA#29", "depends-on", "WAZAA#31")}
    assert (
        len(about(harness, "not available: list of repositories for gerivdb (GitHub answered 404"))
        == 1
    )


def test_a_list_of_repositories_that_is_refused_at_first_is_asked_for_again_within_seconds() -> (
    None
):
    missing = Rule(Status(404), "GET", "^/installation/repositories$", times=2)
    harness = ReplicaHarness(plan=FaultPlan(rules=(missing,)))
    harness.wait(MINUTE)

    assert len(harness.state.repositories) == len(harness.world.store.repositories)
    assert about(harness, "seems not available") == []


def test_a_list_of_repositories_that_is_shown_later_is_found_within_the_hour() -> None:
    harness = without("^/installation/repositories$")
    assert not harness.state.repositories
    harness.world.faults = FaultPlan()
    harness.wait(HOUR)

    assert len(harness.state.repositories) == len(harness.world.store.repositories)
    assert harness.replica.build_status_report()["missing"] == {}


def test_a_list_that_goes_missing_takes_no_repository_away() -> None:
    harness = ReplicaHarness()
    harness.flow()
    known = set(harness.state.repositories)
    harness.die()
    without("^/installation/repositories$|/installation$", harness=harness)

    assert set(harness.state.repositories) == known


@pytest.mark.parametrize("path", ["/issues/comments", "/pulls/comments"])
def test_an_import_without_comments_goes_on_and_is_not_complete(path: str) -> None:
    harness = without(f"{path}$")

    assert len(harness.state.items) == len(harness.world.store.issues)
    assert {link for link in harness.links() if link[1] == "part-of"}
    assert harness.id("WAZAA#30").repo in harness.state.imports
    (warned,) = about(harness, "comments for gerivdb (")
    assert "GitHub answered 404" in warned

    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.wait(60_000)
    assert len(harness.said("WAZAA#29")) == 1
    assert harness.shown("WAZAA#29")


def allowing_little(store: Store) -> Store:
    """``store`` with an App that has the permissions of the first ones, and pull requests that it may not read."""
    world = World(store)
    for name in ("Vault", "Inner"):
        world.act(acts.OpenPull("anna", RepoName("gerivdb", name), "A change"), START)
    store = quietly(world)
    return replace(
        store, app=replace(store.app, permissions={"metadata": "read", "issues": "write"})
    )


def test_an_installation_that_has_not_accepted_a_new_permission_keeps_all_that_it_had() -> None:
    """GitHub shows a private repository's comments on code only to who may read pull requests."""
    harness = ReplicaHarness(store=allowing_little(lived_in(4)))
    harness.wait(10 * MINUTE)
    harness.say("anna", "Vault#7", "/ecos help")
    harness.wait(60_000)

    incomplete = {harness.written(IssueId(repo, 0)) for repo in harness.state.imports}
    assert incomplete == {"Vault#0", "Inner#0"}
    assert len(harness.said("Vault#7")) == 1
    assert harness.shown("WAZAA#29")
    (warned,) = about(harness, "import of review comments for gerivdb (")
    assert "the App needs pull_requests=read" in warned


def test_without_the_list_of_an_issues_comments_only_roll_ups_are_missing() -> None:
    harness = ReplicaHarness(store=lived_in(4))
    missing = Rule(Status(404), "GET", r"/issues/\d+/comments$", times=FOR_EVER)
    harness.world.faults = FaultPlan(rules=(missing,))
    harness.say("tom", "WAZAA#29", "Depends on #31\n\n/ecos help")
    harness.wait(10 * MINUTE)

    assert len(harness.said("WAZAA#29")) == 1
    assert not harness.state.imports
    assert harness.shown("WAZAA#29") == []
    assert (
        len(about(harness, "not available: roll-ups, which need the list of an issue's comments ("))
        == 1
    )


def test_a_list_that_stays_missing_is_asked_for_ever_more_rarely_and_nothing_else_is_read_again() -> (
    None
):
    harness = without("/pulls/comments$")
    before, at = harness.history.get_head().index, len(harness.world.journal)
    harness.wait(48 * HOUR)

    added = list(harness.history.read(before))
    assert {one.entry.kind for one in added} == {"reconciled"}
    asked = [one for one in harness.world.journal[at:] if isinstance(one, Requested)]
    lists = Counter(
        one.path.partition("/WAZAA")[2]
        for one in asked
        if "/WAZAA/" in one.path and "/contents/" not in one.path
    )
    assert lists == {"/pulls/comments": 5}, "after 1, 3, 7, 15 and 31 hours"


def test_after_a_restart_an_incomplete_import_adds_nothing_that_the_log_has() -> None:
    harness = without("/pulls/comments$")
    before = {one.entry.key for one in harness.history.read()}
    harness.die()
    harness.wait(10 * MINUTE)

    assert harness.state.imports
    again = [one.entry.key for one in harness.history.read() if not one.first]
    assert not {key for key in again if key in before}


@pytest.mark.parametrize("times", [1, 6])
def test_a_404_that_passes_delays_imports_by_seconds(times: int) -> None:
    missing = Rule(Status(404), "GET", "/gerivdb/[^/]*/issues$", times=times)
    harness = ReplicaHarness(store=lived_in(4), plan=FaultPlan(rules=(missing,)))
    harness.wait(MINUTE)

    assert not harness.state.imports
    assert about(harness, "seems not available") == []


@pytest.mark.parametrize("hidden_first", [True, False])
def test_a_list_is_named_once_as_long_as_it_is_missing_for_one_repository(
    hidden_first: bool,
) -> None:
    story = ECOSYSTEM
    if hidden_first:
        start = story.index("    gerivdb/Vault:")
        vault = story[start : story.index("    gerivdb/Inner:")]
        story = story.replace(vault, "").replace("  repositories:\n", f"  repositories:\n{vault}")
    harness = ReplicaHarness(store=allowing_little(seeded_store(story)))
    harness.wait(10 * MINUTE)

    assert len(about(harness, "seems not available: import of review comments for gerivdb (")) == 1
    assert (
        "import of review comments for gerivdb" in harness.replica.build_status_report()["missing"]
    )


def test_what_is_shown_later_completes_the_import() -> None:
    harness = without("/issues/comments$")
    harness.world.faults = FaultPlan()
    harness.wait(HOUR)

    assert not harness.state.imports
    assert harness.replica.build_status_report()["missing"] == {}
    assert {link for link in harness.links() if link[1] == "depends-on"}


@pytest.mark.parametrize(
    ("path", "feature"),
    [
        ("/reactions", "reactions"),
        ("/sub_issues?$", "sub-issues"),
        ("/dependencies/", "dependencies"),
        ("/pin$", "pinned comments"),
        ("/hook/deliveries$", "list of deliveries"),
    ],
)
def test_a_missing_feature_is_named_once_and_everything_else_works(path: str, feature: str) -> None:
    harness = without(path)
    for text in ("Depends on #31", "Part of ECOYSTEM#236", "/ecos help"):
        harness.say("anna", "WAZAA#29", text)
        harness.say("anna", "FLUENCE#20", text.replace("#31", "WAZAA#31"))
        harness.wait(10 * MINUTE)

    assert len(about(harness, f"not available: {feature} (GitHub answered 404")) == 1
    assert len(harness.said("WAZAA#29")) == len(harness.said("FLUENCE#20")) == 1
    assert harness.shown("WAZAA#29")
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in harness.links()
