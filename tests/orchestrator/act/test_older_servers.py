"""If GitHub lacks an endpoint or a feature, or withholds a permission, only the affected function stops working."""

from collections import Counter
from copy import replace

import pytest

from bot.basics.vocabulary import IssueId, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START
from tests.orchestrator.act.older_servers_harness import FOR_EVER, MINUTE, run_with_missing_endpoint
from tests.orchestrator.sync.import_harness import build_store_with_history, drop_webhooks_from_store
from tests.replica.harness import ECOSYSTEM, ReplicaHarness, build_seeded_store

pytestmark = pytest.mark.slow

HOUR = 3_600_000


def about(harness: ReplicaHarness, what: str) -> list[str]:
    return [line for line in harness.warnings if what in line]


def test_repositories_are_learned_from_webhooks_when_list_endpoint_is_missing() -> None:
    harness = run_with_missing_endpoint("^/installation/repositories$")
    harness.comment("tom", "WAZAA#29", "Depends on #31\n\n/ecos help")
    harness.wait(10 * MINUTE)

    assert len(harness.list_reply_texts("WAZAA#29")) == 1
    assert harness.list_links() >= {("WAZAA#29", "depends-on", "WAZAA#31")}
    assert len(about(harness, "not available: list of repositories for gerivdb (GitHub answered 404")) == 1


def test_transient_404_on_repository_list_is_retried_quickly_without_warning() -> None:
    missing = Rule(ErrorStatus(404), "GET", "^/installation/repositories$", times=2)
    harness = ReplicaHarness(plan=FaultSchedule(rules=(missing,)))
    harness.wait(MINUTE)

    assert len(harness.state.repositories) == len(harness.world.store.repositories)
    assert about(harness, "seems not available") == []


def test_repository_list_is_fetched_within_an_hour_of_becoming_available() -> None:
    harness = run_with_missing_endpoint("^/installation/repositories$")
    assert not harness.state.repositories
    harness.world.faults = FaultSchedule()
    harness.wait(HOUR)

    assert len(harness.state.repositories) == len(harness.world.store.repositories)
    assert harness.replica.build_status_report()["missing"] == {}


def test_404_on_repository_list_does_not_remove_known_repositories() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    known = set(harness.state.repositories)
    harness.crash_and_restart()
    run_with_missing_endpoint("^/installation/repositories$|/installation$", harness=harness)

    assert set(harness.state.repositories) == known


@pytest.mark.parametrize("path", ["/issues/comments", "/pulls/comments"])
def test_import_continues_but_stays_incomplete_when_comment_list_is_missing(path: str) -> None:
    harness = run_with_missing_endpoint(f"{path}$")

    assert len(harness.state.items) == len(harness.world.store.issues)
    assert {link for link in harness.list_links() if link[1] == "part-of"}
    assert harness.get_item_id("WAZAA#30").repo in harness.state.imports
    (warned,) = about(harness, "comments for gerivdb (")
    assert "GitHub answered 404" in warned

    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.wait(60_000)
    assert len(harness.list_reply_texts("WAZAA#29")) == 1
    assert harness.list_roll_up_texts("WAZAA#29")


def allowing_little(store: Store) -> Store:
    """``store`` with an App that has the permissions of the first ones, and pull requests that it may not read."""
    world = World(store)
    for name in ("Vault", "Inner"):
        world.act(acts.OpenPull("anna", RepoName("gerivdb", name), "A change"), START)
    store = drop_webhooks_from_store(world)
    return replace(store, app=replace(store.app, permissions={"metadata": "read", "issues": "write"}))


def test_installation_without_pull_request_permission_still_gets_replies_and_rollups() -> None:
    """GitHub shows a private repository's comments on code only to who may read pull requests."""
    harness = ReplicaHarness(store=allowing_little(build_store_with_history(4)))
    harness.wait(10 * MINUTE)
    harness.comment("anna", "Vault#7", "/ecos help")
    harness.wait(60_000)

    incomplete = {harness.format_issue_name(IssueId(repo, 0)) for repo in harness.state.imports}
    assert incomplete == {"Vault#0", "Inner#0"}
    assert len(harness.list_reply_texts("Vault#7")) == 1
    assert harness.list_roll_up_texts("WAZAA#29")
    (warned,) = about(harness, "import of review comments for gerivdb (")
    assert "the App needs pull_requests=read" in warned


def test_missing_issue_comments_endpoint_disables_only_rollups() -> None:
    harness = ReplicaHarness(store=build_store_with_history(4))
    missing = Rule(ErrorStatus(404), "GET", r"/issues/\d+/comments$", times=FOR_EVER)
    harness.world.faults = FaultSchedule(rules=(missing,))
    harness.comment("tom", "WAZAA#29", "Depends on #31\n\n/ecos help")
    harness.wait(10 * MINUTE)

    assert len(harness.list_reply_texts("WAZAA#29")) == 1
    assert not harness.state.imports
    assert harness.list_roll_up_texts("WAZAA#29") == []
    assert len(about(harness, "not available: roll-ups, which need the list of an issue's comments (")) == 1


@pytest.mark.long
def test_missing_endpoint_is_retried_with_backoff_without_refetching_other_lists() -> None:
    harness = run_with_missing_endpoint("/pulls/comments$")
    before, at = harness.history.get_head().index, len(harness.world.journal)
    harness.wait(48 * HOUR)

    added = list(harness.history.read(before))
    assert {committed.entry.kind for committed in added} == {"reconciled"}
    asked = [entry for entry in harness.world.journal[at:] if isinstance(entry, Requested)]
    lists = Counter(
        request.path.partition("/WAZAA")[2]
        for request in asked
        if "/WAZAA/" in request.path and "/contents/" not in request.path
    )
    assert lists == {"/pulls/comments": 5}, "after 1, 3, 7, 15 and 31 hours"


def test_incomplete_import_adds_no_duplicate_log_entries_after_restart() -> None:
    harness = run_with_missing_endpoint("/pulls/comments$")
    before = {committed.entry.key for committed in harness.history.read()}
    harness.crash_and_restart()
    harness.wait(10 * MINUTE)

    assert harness.state.imports
    again = [committed.entry.key for committed in harness.history.read() if not committed.first]
    assert not {key for key in again if key in before}


@pytest.mark.parametrize("times", [1, 6])
def test_import_finishes_within_a_minute_despite_transient_404(times: int) -> None:
    missing = Rule(ErrorStatus(404), "GET", "/gerivdb/[^/]*/issues$", times=times)
    harness = ReplicaHarness(store=build_store_with_history(4), plan=FaultSchedule(rules=(missing,)))
    harness.wait(MINUTE)

    assert not harness.state.imports
    assert about(harness, "seems not available") == []


@pytest.mark.parametrize("hidden_first", [True, False])
def test_endpoint_missing_for_some_repositories_warns_once_and_stays_in_report(hidden_first: bool) -> None:
    story = ECOSYSTEM
    if hidden_first:
        start = story.index("    gerivdb/Vault:")
        vault = story[start : story.index("    gerivdb/Inner:")]
        story = story.replace(vault, "").replace("  repositories:\n", f"  repositories:\n{vault}")
    harness = ReplicaHarness(store=allowing_little(build_seeded_store(story)))
    harness.wait(10 * MINUTE)

    assert len(about(harness, "seems not available: import of review comments for gerivdb (")) == 1
    assert "import of review comments for gerivdb" in harness.replica.build_status_report()["missing"]


def test_import_completes_when_missing_endpoint_becomes_available() -> None:
    harness = run_with_missing_endpoint("/issues/comments$")
    harness.world.faults = FaultSchedule()
    harness.wait(HOUR)

    assert not harness.state.imports
    assert harness.replica.build_status_report()["missing"] == {}
    assert {link for link in harness.list_links() if link[1] == "depends-on"}


@pytest.mark.long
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
def test_missing_github_feature_warns_once_and_everything_else_works(path: str, feature: str) -> None:
    harness = run_with_missing_endpoint(path)
    for text in ("Depends on #31", "Part of ECOYSTEM#236", "/ecos help"):
        harness.comment("anna", "WAZAA#29", text)
        harness.comment("anna", "FLUENCE#20", text.replace("#31", "WAZAA#31"))
        harness.wait(10 * MINUTE)

    assert len(about(harness, f"not available: {feature} (GitHub answered 404")) == 1
    assert len(harness.list_reply_texts("WAZAA#29")) == len(harness.list_reply_texts("FLUENCE#20")) == 1
    assert harness.list_roll_up_texts("WAZAA#29")
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in harness.list_links()
