"""Which changes polling detects, tested on the simulated GitHub in virtual time."""

from collections.abc import Callable
from copy import replace

import pytest

from bot.basics.vocabulary import DAY, HOUR, CommentId, Duration, Instant, ItemState, RepoName, Visibility
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule
from bot.orchestrator.runtime.limits import SLOW_POLLING
from bot.state.feature_tables.ci_runs import list_latest_failed_runs
from bot.state.feature_tables.claims import CLAIMS
from tests.choice import mark_long_except
from tests.features.upkeep.polling.changes_harness import COMMAND, FLUENCE, USES, WAZAA
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import ReplicaHarness, parse_issue_name

pytestmark = pytest.mark.slow

Step = Callable[[ReplicaHarness], object]


def _act(act: acts.Act) -> Step:
    return lambda harness: harness.act(act)


def _last_comment(harness: ReplicaHarness) -> CommentId:
    store = harness.world.store
    return max(c.id for c in store.comments.values() if "<!-- ecos:" not in c.body)


STORIES: dict[str, list[Step]] = {
    "a command": [lambda h: h.comment("anna", "WAZAA#29", COMMAND)],
    "a command in a new issue": [lambda h: h.create_issue("anna", "WAZAA", "New", "/ecos link #29")],
    "a comment that is edited, then deleted": [
        lambda h: h.comment("anna", "WAZAA#31", "Depends on FLUENCE#20"),
        lambda h: h.edit_comment("anna", _last_comment(h), "Part of #29"),
        lambda h: h.act(acts.DeleteComment("anna", _last_comment(h))),
    ],
    "a maintainer edits an outsider's issue": [
        lambda h: h.create_issue("stranger", "WAZAA", "Mine", "Part of #29"),
        lambda h: h.edit_body("anna", "WAZAA#32", "Part of #29, yes"),
    ],
    "a bot edits a maintainer's comment": [
        lambda h: h.comment("anna", "WAZAA#31", "Part of #29"),
        lambda h: h.edit_comment("renobot", _last_comment(h), "Depends on FLUENCE#20"),
    ],
    "a blocker is closed and reopened": [
        lambda h: h.edit_body("anna", "WAZAA#31", "Part of #29. Depends on FLUENCE#20"),
        _act(acts.CloseIssue("anna", FLUENCE, 20)),
        _act(acts.ReopenIssue("anna", FLUENCE, 20)),
    ],
    "a pull request is reviewed, pushed to and merged": [
        _act(acts.Review("anna", WAZAA, 30, "Part of #29")),
        _act(acts.Review("anna", WAZAA, 30, "/ecos link FLUENCE#20", at_line=True)),
        _act(acts.Push("tom", WAZAA, 30)),
        _act(acts.MergePull("anna", WAZAA, 30)),
    ],
    "GitHub's own relations": [
        _act(acts.AddSubIssue("anna", FLUENCE, 20, parse_issue_name("WAZAA#29"))),
        _act(acts.Block("anna", WAZAA, 31, parse_issue_name("FLUENCE#20"))),
        _act(acts.Unblock("anna", WAZAA, 31, parse_issue_name("FLUENCE#20"))),
    ],
    "an issue is transferred, then deleted": [
        lambda h: h.edit_body("anna", "WAZAA#31", "Part of WAZAA#29"),
        _act(acts.TransferIssue("anna", WAZAA, 31, FLUENCE)),
        _act(acts.DeleteIssue("anna", FLUENCE, 21)),
    ],
    "an issue is transferred with its comments": [
        lambda h: h.comment("anna", "WAZAA#31", "/ecos link #30 as uses"),
        lambda h: h.comment("anna", "WAZAA#31", "Part of #29"),
        _act(acts.TransferIssue("anna", WAZAA, 31, FLUENCE)),
        lambda h: h.comment("anna", "FLUENCE#21", "/ecos link #20"),
    ],
    "a repository is renamed, then hidden": [
        lambda h: h.comment("anna", "WAZAA#29", COMMAND),
        _act(acts.RenameRepository("anna", FLUENCE, "FLOW")),
        _act(acts.ChangeVisibility("anna", RepoName("gerivdb", "FLOW"), Visibility.PRIVATE)),
    ],
    "a claim, and somebody else is assigned": [
        lambda h: h.comment("tom", "WAZAA#31", "/ecos claim"),
        _act(acts.Assign("anna", WAZAA, 31, "anna")),
    ],
    "a configuration file": [
        lambda h: h.comment("anna", "WAZAA#29", COMMAND),
        _act(acts.WriteFile("anna", WAZAA, ".github/ecos.yml", "language: fr\n")),
    ],
    "the roll-up is edited": [
        lambda h: h.comment("anna", "WAZAA#29", COMMAND),
        lambda h: h.edit_comment("anna", h.list_own_comments("WAZAA#29")[-1].id, "mine"),
    ],
}
QUICK_STORIES = (
    "a comment that is edited, then deleted",
    "a maintainer edits an outsider's issue",
    "a bot edits a maintainer's comment",
    "a blocker is closed and reopened",
    "a pull request is reviewed, pushed to and merged",
    "a repository is renamed, then hidden",
    "a configuration file",
)


def _outcome(harness: ReplicaHarness) -> dict[str, object]:
    places = [harness.format_issue_name(item) for item in sorted(harness.state.items)]
    places = [where for where in places if not where.startswith("Shop")]
    return {
        "links": harness.list_links(),
        "mentions": harness.list_links(confirmed=False),
        "states": {harness.format_issue_name(i): item.state for i, item in harness.state.items.items()},
        "heads": dict(harness.state.head_commits).keys(),
        "claims": {item: claim.holder for item, claim in CLAIMS.of(harness.state).items()},
        "replies": {where: len(harness.list_reply_texts(where)) for where in places},
        "roll-ups": {where: harness.list_roll_up_texts(where) for where in places},
        "labels": {where: harness.list_labels(where) for where in places},
    }


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("user", [None, "anna"])
@pytest.mark.parametrize("story", mark_long_except(STORIES, *QUICK_STORIES))
def test_polling_reaches_the_same_state_as_webhooks_after_each_step(story: str, user: str | None) -> None:
    polled, hooked = PollingHarness(user), ReplicaHarness().run_until_idle()
    for step in STORIES[story]:
        before = _outcome(polled)
        hooked.wait(polled.now - hooked.now)
        for harness in (polled, hooked):
            step(harness)
            harness.wait(125_000).run_until_idle()
        assert _outcome(polled) == _outcome(hooked)
    assert polled.warnings == []
    assert _outcome(polled) != before or len(STORIES[story]) > 1


def test_polled_command_runs_only_once_across_restarts() -> None:
    harness = PollingHarness()
    harness.comment("anna", "WAZAA#29", COMMAND)
    for _ in range(3):
        harness.catch_up().crash_and_restart()
    harness.catch_up()
    assert harness.list_links() == {USES}
    assert len(harness.list_reply_texts("WAZAA#29")) == 1


@pytest.mark.parametrize("stopped", mark_long_except([False, True], True))
def test_commands_older_than_two_weeks_are_skipped_but_text_links_still_count(stopped: bool) -> None:
    harness = PollingHarness()
    harness.sleep(HOUR)
    harness.comment("anna", "WAZAA#31", "/ecos link FLUENCE#20")
    harness.comment("anna", "WAZAA#31", "Part of #29")
    harness.create_issue("anna", "WAZAA", "Old", "Part of #29\n\n/ecos link DevTools#162")
    harness.sleep(2 * HOUR)
    harness.comment("anna", "WAZAA#29", COMMAND)
    harness.sleep(14 * DAY - HOUR)
    if stopped:
        harness.crash_and_restart()
    harness.catch_up()
    parts = {(part, "part-of", "WAZAA#29") for part in ("WAZAA#31", "WAZAA#32")}
    assert {link for link in harness.list_links() if link[1] != "relates"} == {USES, *parts}
    assert [len(harness.list_reply_texts(f"WAZAA#{number}")) for number in (29, 31, 32)] == [1, 1, 1]


def test_command_added_by_an_edit_does_not_run() -> None:
    harness = PollingHarness()
    seen = harness.comment("anna", "WAZAA#29", "Hello")
    harness.catch_up()
    harness.edit_comment("anna", seen, COMMAND)
    unseen = harness.comment("anna", "WAZAA#29", "Hello")
    new = harness.create_issue("anna", "WAZAA", "New", "Hello")
    harness.sleep(1_000)
    harness.edit_comment("renobot", unseen, COMMAND)
    harness.edit_body("anna", new, COMMAND)
    harness.catch_up()
    assert USES not in harness.list_links()
    assert harness.list_reply_texts("WAZAA#29") == harness.list_reply_texts(new)
    (reply,) = harness.list_reply_texts(new)
    assert "I did not run them" in reply


def test_a_command_from_before_the_first_start_does_not_run() -> None:
    earlier = ReplicaHarness()
    earlier.now = Instant(earlier.now - 60_000)
    earlier.comment("anna", "WAZAA#29", COMMAND)
    harness = PollingHarness(store=earlier.world.store)
    assert USES not in harness.list_links()
    assert harness.list_reply_texts("WAZAA#29") == []


def test_polling_misses_no_command_when_githubs_lists_lag() -> None:
    harness = PollingHarness(plan=FaultSchedule(stale_lists=Duration(45_000)))
    for number in range(5):
        harness.comment("anna", "WAZAA#31", f"/ecos help\n\nNumber {number}")
        harness.wait(17_000)
    assert len(harness.catch_up().list_reply_texts("WAZAA#31")) == 5


def test_polling_finds_all_changes_across_several_pages() -> None:
    harness = PollingHarness()
    opened = [harness.create_issue("anna", "FLUENCE", f"Part {n}") for n in range(35)]
    for where in opened:
        harness.comment("anna", where, "Uses DevTools#162")
    assert {link[0] for link in harness.catch_up().list_links()} == {*opened}


def test_polling_detects_a_draft_pull_request_marked_ready() -> None:
    harness = PollingHarness()
    harness.act(acts.OpenPull("anna", WAZAA, "Not yet", draft=True))
    assert harness.catch_up().state.items[harness.get_item_id("WAZAA#32")].draft
    harness.act(acts.MarkReady("anna", WAZAA, 32))
    assert not harness.catch_up().state.items[harness.get_item_id("WAZAA#32")].draft


def test_polling_detects_a_failed_workflow() -> None:
    harness = PollingHarness()
    harness.comment("anna", "WAZAA#30", "Working on it")
    harness.act(acts.EndWorkflow("anna", WAZAA, "CI", "failure", number=30))
    assert len(list_latest_failed_runs(harness.catch_up().state, harness.get_item_id("WAZAA#30"))) == 1


def test_hourly_comparison_detects_added_and_removed_github_relations() -> None:
    harness = PollingHarness(polling=replace(SLOW_POLLING, wait=Duration(0), relations=HOUR))
    harness.act(acts.Block("anna", WAZAA, 31, parse_issue_name("FLUENCE#20")))
    harness.wait(2 * HOUR)
    assert harness.list_links() == {("WAZAA#31", "depends-on", "FLUENCE#20")}
    store = harness.world.store
    relations = store.relations.without_blocker(harness.get_item_id("WAZAA#31"), harness.get_item_id("FLUENCE#20"))
    harness.world.store = replace(store, relations=relations)
    harness.wait(HOUR + 60_000)
    assert harness.list_links() == set()


def test_hourly_comparison_ignores_github_relations_added_by_a_bot() -> None:
    harness = PollingHarness(polling=replace(SLOW_POLLING, wait=Duration(0), relations=HOUR))
    harness.act(acts.Block("renobot", WAZAA, 31, parse_issue_name("FLUENCE#20")))
    harness.act(acts.AddSubIssue("renobot", WAZAA, 31, parse_issue_name("WAZAA#29")))
    assert harness.wait(3 * HOUR).list_links() == set()


def test_comments_and_issues_deleted_while_ecos_was_stopped_are_detected_within_a_day() -> None:
    harness = PollingHarness(polling=replace(SLOW_POLLING, wait=Duration(0)))
    comment = harness.comment("anna", "WAZAA#31", "Part of #29")
    harness.wait(2 * HOUR)
    store = harness.world.store.without_comment(harness.world.store.comments[comment])
    harness.world.store = store.without_issue(store.issues[harness.get_item_id("FLUENCE#20")], None)
    assert harness.list_links()
    harness.crash_and_restart()
    harness.wait(DAY)
    assert harness.list_links() == set()
    assert harness.get_item_id("FLUENCE#20") not in harness.state.items


def _polled(harness: ReplicaHarness) -> list[str]:
    entries = (committed.entry for committed in harness.history.read())
    return [entry.key for entry in entries if entry.kind == "received" and entry.key.startswith("poll:")]


def test_polling_alongside_webhooks_logs_no_event_twice() -> None:
    harness = PollingHarness(polling=SLOW_POLLING)
    harness.wait(HOUR)
    harness.comment("anna", "WAZAA#29", COMMAND)
    harness.create_issue("anna", "WAZAA", "New", "Part of #29")
    harness.act(acts.CloseIssue("anna", FLUENCE, 20))
    harness.wait(3 * HOUR)
    assert len(harness.list_reply_texts("WAZAA#29")) == 1
    assert _polled(harness) == []


def test_polling_catches_a_command_whose_webhook_was_never_sent_and_runs_it_once() -> None:
    harness = PollingHarness(polling=SLOW_POLLING)
    harness.wait(HOUR)
    harness.comment("anna", "WAZAA#29", COMMAND)
    harness.act(acts.CloseIssue("anna", FLUENCE, 20))
    unsent = harness.world.due_webhooks(harness.now)
    for webhook in unsent:
        harness.world.delivered(webhook, 202, harness.now)
    harness.world.store = replace(harness.world.store, deliveries=type(harness.world.store.deliveries)())
    harness.wait(80 * 60_000)
    assert harness.list_links() == {USES}
    assert harness.state.items[harness.get_item_id("FLUENCE#20")].state is ItemState.CLOSED
    harness.world.delivered = lambda *_: None  # type: ignore[method-assign]
    for webhook in unsent:
        harness.receive(webhook)
    assert len(harness.run_until_idle().list_reply_texts("WAZAA#29")) == 1
