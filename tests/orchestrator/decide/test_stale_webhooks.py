"""A webhook is a hint: older news is none, two changes within GitHub's one second are asked about again.

Here the tests carry the webhooks to the endpoint themselves, in the order they like.
"""

import json
from collections.abc import Callable

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.wire import Webhook
from bot.orchestrator.decide.github_lookups import GitHubLookups
from bot.record.fact import InstallationObserved
from bot.record.inbound import CommentWritten, InstallationChanged
from bot.record.payload import Decided, Received
from bot.vocabulary import CommentId, Instant, RepoName, Visibility
from tests.replica.harness import ECOSYSTEM, ReplicaHarness, place, policy, saying, seeded_store

Order = Callable[[list[Webhook]], list[Webhook]]
CHORE = place("WAZAA#31")
in_order = pytest.mark.parametrize(
    "order", [list, lambda hooks: hooks[::-1]], ids=["in order", "the other way round"]
)


def settled() -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.flow()
    return harness


def carry(harness: ReplicaHarness, order: Order) -> None:
    """Take all webhooks that wait to the endpoint in ``order``; let each be decided before the next one comes."""
    for hook in order(list(harness.world.due_webhooks(harness.now))):
        harness._doorstep.append(hook)
        harness.flow()


def asked(harness: ReplicaHarness, path: str) -> int:
    return sum(
        isinstance(entry, Requested) and entry.method == "GET" and path in entry.path
        for entry in harness.world.journal
    )


def comment_twice(harness: ReplicaHarness, pause: int, order: Order) -> CommentId:
    comment = harness.say("tom", "WAZAA#29", "Depends on #31")
    harness.now = Instant(harness.now + pause)
    harness.edit("tom", comment, "Depends on #30")
    carry(harness, order)
    return comment


@in_order
@pytest.mark.parametrize("pause", [0, 2_000], ids=["within a second", "two seconds apart"])
def test_the_last_words_of_a_comment_count(order: Order, pause: int) -> None:
    harness = settled()
    comment = comment_twice(harness, pause, order)

    assert harness.links() == {("WAZAA#29", "depends-on", "WAZAA#30")}
    assert bool(asked(harness, f"/issues/comments/{comment}")) is (pause == 0)


@in_order
@pytest.mark.parametrize("pause", [0, 2_000], ids=["within a second", "two seconds apart"])
def test_an_edit_that_was_reverted_does_not_count(order: Order, pause: int) -> None:
    harness = settled()
    comment = harness.say("tom", "WAZAA#29", "Depends on #31")
    harness.flow().wait(2_000)
    harness.edit("tom", comment, "Depends on #30")
    harness.now = Instant(harness.now + pause)
    harness.edit("tom", comment, "Depends on #31")
    carry(harness, order)

    assert harness.links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_without_asking_again_the_first_words_would_stay(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(GitHubLookups, "build_comment_calls", lambda _: ())
    harness = settled()
    comment_twice(harness, 0, lambda hooks: hooks[::-1])

    assert harness.links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


@in_order
@pytest.mark.parametrize("pause", [0, 2_000], ids=["within a second", "two seconds apart"])
def test_the_last_state_and_words_of_an_item_count(order: Order, pause: int) -> None:
    harness = settled()
    harness.say("tom", "WAZAA#29", "Depends on #31")
    harness.flow()
    harness.now = Instant(harness.now + 2_000)
    before = asked(harness, "/issues/31")
    harness.act(acts.CloseIssue("tom", CHORE.repo, 31))
    harness.act(acts.EditIssue("tom", CHORE.repo, 31, body="Uses: FLUENCE#20"))
    harness.now = Instant(harness.now + pause)
    harness.act(acts.ReopenIssue("tom", CHORE.repo, 31))
    harness.act(acts.EditIssue("tom", CHORE.repo, 31, body="Uses: ECOYSTEM#236"))
    carry(harness, order)

    assert harness.labels("WAZAA#29") == ["blocked"]
    assert ("WAZAA#31", "uses", "ECOYSTEM#236") in harness.links()
    assert ("WAZAA#31", "uses", "FLUENCE#20") not in harness.links()
    assert asked(harness, "/issues/31") > before


@in_order
@pytest.mark.parametrize(
    ("author", "editor", "counts"),
    [("tom", "renobot", False), ("stranger", "anna", True), ("renobot", "anna", True)],
)
def test_a_body_counts_as_its_editors_even_if_a_comment_tells_of_it_first(
    author: str, editor: str, counts: bool, order: Order
) -> None:
    harness = settled()
    item = place(harness.open(author, "WAZAA", "Anew"))
    harness.flow()
    harness.now = Instant(harness.now + 2_000)
    harness.act(acts.EditIssue(editor, item.repo, item.number, body="Depends on #31"))
    harness.now = Instant(harness.now + 2_000)
    harness.say("rita", f"WAZAA#{item.number}", "hello")
    carry(harness, order)

    link = (f"WAZAA#{item.number}", "depends-on", "WAZAA#31")
    assert harness.links(confirmed=False) == ({link} if counts else set())
    assert harness.links() == ({link} if counts else set())


@in_order
def test_a_deleted_comment_does_not_come_back(order: Order) -> None:
    harness = settled()
    comment = harness.say("tom", "WAZAA#29", "Depends on #31")
    harness.act(acts.DeleteComment("tom", comment))
    carry(harness, order)

    assert harness.links(confirmed=False) == set()


def test_an_installation_that_nobody_announced_is_surveyed_before_its_words_are_read() -> None:
    harness = settled()
    harness.act(acts.Uninstall("anna", "partner"))
    harness.flow()
    harness.act(acts.Install("anna", "partner"))
    for hook in harness.world.due_webhooks(harness.now):
        harness.world.delivered(hook, 202, harness.now)  # another endpoint took it
    before = len(harness.payloads())
    harness.say("tom", "partner/Shop#5", "Depends on WAZAA#31\n\n/ecos help")
    harness.flow()

    assert len(harness.said("partner/Shop#5")) == 1
    assert ("Shop#5", "depends-on", "WAZAA#31") in harness.links()
    news = harness.payloads()[before:]
    inbounds = [one.inbound for one in news if isinstance(one, Received)]
    facts = [type(one.facts[0]) for one in news if isinstance(one, Decided) and one.facts]
    assert isinstance(inbounds[0], CommentWritten)
    assert isinstance(inbounds[1], InstallationChanged)
    assert facts[0] is InstallationObserved


@in_order
def test_a_transferred_issue_is_read_where_it_came_to(order: Order) -> None:
    harness = settled()
    moving = place(harness.open("tom", "WAZAA", "Moving", "Depends on FLUENCE#20"))
    harness.flow()
    harness.act(acts.TransferIssue("anna", moving.repo, moving.number, place("ECOYSTEM#236").repo))
    carry(harness, order)

    assert harness.links() == {("ECOYSTEM#237", "depends-on", "FLUENCE#20")}


@pytest.mark.parametrize("body", [True, False], ids=["the body", "the title alone"])
def test_who_changes_a_title_lends_the_body_no_right(body: bool) -> None:
    harness = settled()
    rita = place(harness.open("rita", "WAZAA", "A wish"))
    harness.flow()
    harness.act(acts.EditIssue("rita", rita.repo, rita.number, body="Depends on #31"))
    (lost,) = harness.world.due_webhooks(harness.now)
    harness.world.delivered(lost, 202, harness.now)  # another endpoint took it
    harness.now = Instant(harness.now + 2_000)
    words = "Depends on #31." if body else "Depends on #31"
    harness.act(acts.EditIssue("anna", rita.repo, rita.number, title="A plan", body=words))
    harness.flow()

    wanted = ("WAZAA#32", "depends-on", "WAZAA#31")
    assert wanted in harness.links(confirmed=False)
    assert (wanted in harness.links()) is body


GONE = [
    acts.ChangeVisibility("anna", RepoName("partner", "Shop"), Visibility.PRIVATE),
    acts.DeleteRepository("anna", RepoName("partner", "Shop")),
]


@pytest.mark.parametrize("act", GONE, ids=["hidden", "deleted"])
def test_what_went_between_decision_and_reply_is_not_named(act: acts.Act) -> None:
    away = FaultPlan(rules=(Rule(Status(502), "POST", "/issues/29/comments", times=3),))
    harness = ReplicaHarness(plan=away)
    harness.flow()
    harness.say("anna", "WAZAA#29", "/ecos status partner/Shop#5\n/ecos why partner/Shop#5")
    harness.say("anna", "WAZAA#29", "/ecos link partner/Shop#5 as uses")
    harness.wait(2_000)
    assert harness.said("WAZAA#29") == []
    harness.act(act)
    harness.flow()

    assert len(harness.said("WAZAA#29")) == 2
    assert not [said for said in harness.said("WAZAA#29") if "Shop" in said or "till" in said]
    assert all("There is no such issue" in said for said in harness.said("WAZAA#29"))


@pytest.mark.parametrize("installation", [True, False], ids=["", "a hook of no App"])
def test_words_that_came_back_within_a_second_are_asked_about_no_more(installation: bool) -> None:
    harness = settled()
    comment = harness.say("tom", "WAZAA#29", "Depends on #31")
    harness.edit("tom", comment, "Depends on #30")
    harness.edit("tom", comment, "Depends on #31")
    hooks = list(harness.world.due_webhooks(harness.now))
    if not installation:
        hooks = [_of_no_app(hook) for hook in hooks]
    for hook in hooks:
        harness._doorstep.append(hook)
        harness.flow()

    assert harness.links(confirmed=False) == {("WAZAA#29", "depends-on", "WAZAA#31")}
    assert asked(harness, f"/issues/comments/{comment}") == installation


def _of_no_app(hook: Webhook) -> Webhook:
    payload = json.loads(hook.body)
    del payload["installation"]
    return saying(hook, payload)


def test_a_repository_that_nobody_announced_is_known_by_its_own_words() -> None:
    missing = ECOSYSTEM.replace(
        "gerivdb/Extension:\n", "gerivdb/Extension:\n      installed: false\n"
    )
    harness = ReplicaHarness(store=seeded_store(missing))
    harness.flow()
    every = tuple(RepoName("gerivdb", name) for name in ("WAZAA", "FLUENCE", "Extension"))
    harness.act(acts.ChooseRepositories("anna", "gerivdb", every))
    for hook in harness.world.due_webhooks(harness.now):
        harness.world.delivered(hook, 202, harness.now)  # another endpoint took it
    harness.say("anna", "Extension#1", "Uses FLUENCE#20\n\nDepends on #2")
    harness.flow()

    assert harness.links() == {("Extension#1", "uses", "FLUENCE#20")}


def test_an_owner_of_the_ecosystem_without_the_app_is_not_asked() -> None:
    harness = ReplicaHarness(policy=policy(owners=["gerivdb", "partner", "absent"]))
    harness.flow()
    harness.say("tom", "WAZAA#29", "Depends on absent/Thing#1")
    harness.flow()

    assert harness.links(confirmed=False) == set()
    assert asked(harness, "/repos/absent") == 0
