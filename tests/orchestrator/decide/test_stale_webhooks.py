"""Webhooks are only hints: stale ones are ignored, and two changes within the same second cause a refetch from GitHub.

These tests deliver the webhooks to the endpoint themselves, in the order that they choose.
"""

import json

import pytest

from bot.basics.vocabulary import CommentId, Instant, RepoName, Visibility
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.wire import Webhook
from bot.orchestrator.decide.github_lookups import GitHubLookups
from bot.record.fact import InstallationObserved
from bot.record.inbound import CommentWritten, InstallationChanged
from bot.record.payload import Decided, Received
from tests.orchestrator.decide.stale_webhooks_harness import (
    Order,
    count_get_requests,
    deliver_webhooks_in_order,
    in_order,
    start_idle_harness,
)
from tests.replica.harness import (
    ECOSYSTEM,
    ReplicaHarness,
    build_seeded_store,
    build_test_policy,
    parse_issue_name,
    replace_webhook_body,
)

pytestmark = pytest.mark.slow

CHORE = parse_issue_name("WAZAA#31")


def comment_twice(harness: ReplicaHarness, pause: int, order: Order) -> CommentId:
    comment = harness.comment("tom", "WAZAA#29", "Depends on #31")
    harness.now = Instant(harness.now + pause)
    harness.edit_comment("tom", comment, "Depends on #30")
    deliver_webhooks_in_order(harness, order)
    return comment


@in_order
@pytest.mark.parametrize("pause", [0, 2_000], ids=["within a second", "two seconds apart"])
def test_last_comment_edit_wins_in_any_webhook_order(order: Order, pause: int) -> None:
    harness = start_idle_harness()
    comment = comment_twice(harness, pause, order)

    assert harness.list_links() == {("WAZAA#29", "depends-on", "WAZAA#30")}
    assert bool(count_get_requests(harness, f"/issues/comments/{comment}")) is (pause == 0)


@in_order
@pytest.mark.parametrize("pause", [0, 2_000], ids=["within a second", "two seconds apart"])
def test_reverted_comment_edit_leaves_original_link_in_any_webhook_order(order: Order, pause: int) -> None:
    harness = start_idle_harness()
    comment = harness.comment("tom", "WAZAA#29", "Depends on #31")
    harness.run_until_idle().wait(2_000)
    harness.edit_comment("tom", comment, "Depends on #30")
    harness.now = Instant(harness.now + pause)
    harness.edit_comment("tom", comment, "Depends on #31")
    deliver_webhooks_in_order(harness, order)

    assert harness.list_links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_stale_comment_text_wins_when_refetch_is_disabled(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(GitHubLookups, "build_comment_calls", lambda _: ())
    harness = start_idle_harness()
    comment_twice(harness, 0, lambda hooks: hooks[::-1])

    assert harness.list_links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


@in_order
@pytest.mark.parametrize("pause", [0, 2_000], ids=["within a second", "two seconds apart"])
def test_last_issue_state_and_body_win_in_any_webhook_order(order: Order, pause: int) -> None:
    harness = start_idle_harness()
    harness.comment("tom", "WAZAA#29", "Depends on #31")
    harness.run_until_idle()
    harness.now = Instant(harness.now + 2_000)
    before = count_get_requests(harness, "/issues/31")
    harness.act(acts.CloseIssue("tom", CHORE.repo, 31))
    harness.act(acts.EditIssue("tom", CHORE.repo, 31, body="Uses: FLUENCE#20"))
    harness.now = Instant(harness.now + pause)
    harness.act(acts.ReopenIssue("tom", CHORE.repo, 31))
    harness.act(acts.EditIssue("tom", CHORE.repo, 31, body="Uses: ECOYSTEM#236"))
    deliver_webhooks_in_order(harness, order)

    assert harness.list_labels("WAZAA#29") == ["blocked"]
    assert ("WAZAA#31", "uses", "ECOYSTEM#236") in harness.list_links()
    assert ("WAZAA#31", "uses", "FLUENCE#20") not in harness.list_links()
    assert count_get_requests(harness, "/issues/31") > before


@in_order
@pytest.mark.parametrize(
    ("author", "editor", "counts"), [("tom", "renobot", False), ("stranger", "anna", True), ("renobot", "anna", True)]
)
def test_issue_body_is_attributed_to_its_editor_even_if_comment_webhook_arrives_first(
    author: str, editor: str, counts: bool, order: Order
) -> None:
    harness = start_idle_harness()
    item = parse_issue_name(harness.create_issue(author, "WAZAA", "Anew"))
    harness.run_until_idle()
    harness.now = Instant(harness.now + 2_000)
    harness.act(acts.EditIssue(editor, item.repo, item.number, body="Depends on #31"))
    harness.now = Instant(harness.now + 2_000)
    harness.comment("rita", f"WAZAA#{item.number}", "hello")
    deliver_webhooks_in_order(harness, order)

    link = (f"WAZAA#{item.number}", "depends-on", "WAZAA#31")
    assert harness.list_links(confirmed=False) == ({link} if counts else set())
    assert harness.list_links() == ({link} if counts else set())


@in_order
def test_deleted_comment_leaves_no_link_in_any_webhook_order(order: Order) -> None:
    harness = start_idle_harness()
    comment = harness.comment("tom", "WAZAA#29", "Depends on #31")
    harness.act(acts.DeleteComment("tom", comment))
    deliver_webhooks_in_order(harness, order)

    assert harness.list_links(confirmed=False) == set()


def test_unknown_installation_is_fetched_before_its_comment_is_processed() -> None:
    harness = start_idle_harness()
    harness.act(acts.Uninstall("anna", "partner"))
    harness.run_until_idle()
    harness.act(acts.Install("anna", "partner"))
    for hook in harness.world.due_webhooks(harness.now):
        harness.world.delivered(hook, 202, harness.now)  # another endpoint took it
    before = len(harness.list_payloads())
    harness.comment("tom", "partner/Shop#5", "Depends on WAZAA#31\n\n/ecos help")
    harness.run_until_idle()

    assert len(harness.list_reply_texts("partner/Shop#5")) == 1
    assert ("Shop#5", "depends-on", "WAZAA#31") in harness.list_links()
    news = harness.list_payloads()[before:]
    inbounds = [payload.inbound for payload in news if isinstance(payload, Received)]
    facts = [type(payload.facts[0]) for payload in news if isinstance(payload, Decided) and payload.facts]
    assert isinstance(inbounds[0], CommentWritten)
    assert isinstance(inbounds[1], InstallationChanged)
    assert facts[0] is InstallationObserved


@in_order
def test_transferred_issue_keeps_its_link_in_new_repository_in_any_webhook_order(order: Order) -> None:
    harness = start_idle_harness()
    moving = parse_issue_name(harness.create_issue("tom", "WAZAA", "Moving", "Depends on FLUENCE#20"))
    harness.run_until_idle()
    harness.act(acts.TransferIssue("anna", moving.repo, moving.number, parse_issue_name("ECOYSTEM#236").repo))
    deliver_webhooks_in_order(harness, order)

    assert harness.list_links() == {("ECOYSTEM#237", "depends-on", "FLUENCE#20")}


@pytest.mark.guard
@pytest.mark.parametrize("body", [True, False], ids=["the body", "the title alone"])
def test_maintainer_editing_only_the_title_does_not_confirm_links_in_body(body: bool) -> None:
    harness = start_idle_harness()
    rita = parse_issue_name(harness.create_issue("rita", "WAZAA", "A wish"))
    harness.run_until_idle()
    harness.act(acts.EditIssue("rita", rita.repo, rita.number, body="Depends on #31"))
    (lost,) = harness.world.due_webhooks(harness.now)
    harness.world.delivered(lost, 202, harness.now)  # another endpoint took it
    harness.now = Instant(harness.now + 2_000)
    words = "Depends on #31." if body else "Depends on #31"
    harness.act(acts.EditIssue("anna", rita.repo, rita.number, title="A plan", body=words))
    harness.run_until_idle()

    wanted = ("WAZAA#32", "depends-on", "WAZAA#31")
    assert wanted in harness.list_links(confirmed=False)
    assert (wanted in harness.list_links()) is body


GONE = [
    acts.ChangeVisibility("anna", RepoName("partner", "Shop"), Visibility.PRIVATE),
    acts.DeleteRepository("anna", RepoName("partner", "Shop")),
]


@pytest.mark.parametrize("act", GONE, ids=["hidden", "deleted"])
def test_delayed_reply_omits_repository_made_private_or_deleted_after_decision(act: acts.Act) -> None:
    away = FaultSchedule(rules=(Rule(ErrorStatus(502), "POST", "/issues/29/comments", times=3),))
    harness = ReplicaHarness(plan=away)
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#29", "/ecos status partner/Shop#5\n/ecos why partner/Shop#5")
    harness.comment("anna", "WAZAA#29", "/ecos link partner/Shop#5 as uses")
    harness.wait(2_000)
    assert harness.list_reply_texts("WAZAA#29") == []
    harness.act(act)
    harness.run_until_idle()

    assert len(harness.list_reply_texts("WAZAA#29")) == 2
    assert not [said for said in harness.list_reply_texts("WAZAA#29") if "Shop" in said or "till" in said]
    assert all("There is no such issue" in said for said in harness.list_reply_texts("WAZAA#29"))


@pytest.mark.parametrize("installation", [True, False], ids=["", "a hook of no App"])
def test_comment_edited_and_reverted_within_a_second_is_refetched_at_most_once(installation: bool) -> None:
    harness = start_idle_harness()
    comment = harness.comment("tom", "WAZAA#29", "Depends on #31")
    harness.edit_comment("tom", comment, "Depends on #30")
    harness.edit_comment("tom", comment, "Depends on #31")
    hooks = list(harness.world.due_webhooks(harness.now))
    if not installation:
        hooks = [_of_no_app(hook) for hook in hooks]
    for hook in hooks:
        harness._undelivered_webhooks.append(hook)
        harness.run_until_idle()

    assert harness.list_links(confirmed=False) == {("WAZAA#29", "depends-on", "WAZAA#31")}
    assert count_get_requests(harness, f"/issues/comments/{comment}") == installation


def _of_no_app(hook: Webhook) -> Webhook:
    payload = json.loads(hook.body)
    del payload["installation"]
    return replace_webhook_body(hook, payload)


def test_unannounced_repository_is_learned_from_its_comment_webhook() -> None:
    missing = ECOSYSTEM.replace("gerivdb/Extension:\n", "gerivdb/Extension:\n      installed: false\n")
    harness = ReplicaHarness(store=build_seeded_store(missing))
    harness.run_until_idle()
    every = tuple(RepoName("gerivdb", name) for name in ("WAZAA", "FLUENCE", "Extension"))
    harness.act(acts.ChooseRepositories("anna", "gerivdb", every))
    for hook in harness.world.due_webhooks(harness.now):
        harness.world.delivered(hook, 202, harness.now)  # another endpoint took it
    harness.comment("anna", "Extension#1", "Uses FLUENCE#20\n\nDepends on #2")
    harness.run_until_idle()

    assert harness.list_links() == {("Extension#1", "uses", "FLUENCE#20")}


def test_reference_to_configured_owner_without_the_app_causes_no_request() -> None:
    harness = ReplicaHarness(policy=build_test_policy(owners=["gerivdb", "partner", "absent"]))
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "Depends on absent/Thing#1")
    harness.run_until_idle()

    assert harness.list_links(confirmed=False) == set()
    assert count_get_requests(harness, "/repos/absent") == 0
