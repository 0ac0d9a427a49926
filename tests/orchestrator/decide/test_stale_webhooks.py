"""A webhook is a hint: older news is none, two changes within GitHub's one second are asked about again.

Here the tests carry the webhooks to the door themselves, in the order they like.
"""

import json
from collections.abc import Callable

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.wire import Webhook
from bot.orchestrator.decide.github_lookups import Questions
from bot.record.fact import InstallationObserved
from bot.record.inbound import CommentWritten, InstallationChanged
from bot.record.payload import Decided, Received
from bot.vocabulary import CommentId, Instant, RepoName, Visibility
from tests.replica.harness import VILLAGE, Village, place, policy, saying, village_store

Order = Callable[[list[Webhook]], list[Webhook]]
CHORE = place("WAZAA#31")
in_order = pytest.mark.parametrize(
    "order", [list, lambda hooks: hooks[::-1]], ids=["in order", "the other way round"]
)


def settled() -> Village:
    village = Village()
    village.flow()
    return village


def carry(village: Village, order: Order) -> None:
    """Take all webhooks that wait to the door in ``order``; let each be decided before the next one comes."""
    for hook in order(list(village.world.due_webhooks(village.now))):
        village._doorstep.append(hook)
        village.flow()


def asked(village: Village, path: str) -> int:
    return sum(
        isinstance(entry, Requested) and entry.method == "GET" and path in entry.path
        for entry in village.world.journal
    )


def comment_twice(village: Village, pause: int, order: Order) -> CommentId:
    comment = village.say("tom", "WAZAA#29", "Depends on #31")
    village.now = Instant(village.now + pause)
    village.edit("tom", comment, "Depends on #30")
    carry(village, order)
    return comment


@in_order
@pytest.mark.parametrize("pause", [0, 2_000], ids=["within a second", "two seconds apart"])
def test_the_last_words_of_a_comment_count(order: Order, pause: int) -> None:
    village = settled()
    comment = comment_twice(village, pause, order)

    assert village.links() == {("WAZAA#29", "depends-on", "WAZAA#30")}
    assert bool(asked(village, f"/issues/comments/{comment}")) is (pause == 0)


@in_order
@pytest.mark.parametrize("pause", [0, 2_000], ids=["within a second", "two seconds apart"])
def test_an_edit_that_was_reverted_does_not_count(order: Order, pause: int) -> None:
    village = settled()
    comment = village.say("tom", "WAZAA#29", "Depends on #31")
    village.flow().wait(2_000)
    village.edit("tom", comment, "Depends on #30")
    village.now = Instant(village.now + pause)
    village.edit("tom", comment, "Depends on #31")
    carry(village, order)

    assert village.links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_without_asking_again_the_first_words_would_stay(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Questions, "unclear_comment", lambda _: ())
    village = settled()
    comment_twice(village, 0, lambda hooks: hooks[::-1])

    assert village.links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


@in_order
@pytest.mark.parametrize("pause", [0, 2_000], ids=["within a second", "two seconds apart"])
def test_the_last_state_and_words_of_an_item_count(order: Order, pause: int) -> None:
    village = settled()
    village.say("tom", "WAZAA#29", "Depends on #31")
    village.flow()
    village.now = Instant(village.now + 2_000)
    before = asked(village, "/issues/31")
    village.act(acts.CloseIssue("tom", CHORE.repo, 31))
    village.act(acts.EditIssue("tom", CHORE.repo, 31, body="Uses: FLUENCE#20"))
    village.now = Instant(village.now + pause)
    village.act(acts.ReopenIssue("tom", CHORE.repo, 31))
    village.act(acts.EditIssue("tom", CHORE.repo, 31, body="Uses: ECOYSTEM#236"))
    carry(village, order)

    assert village.labels("WAZAA#29") == ["blocked"]
    assert ("WAZAA#31", "uses", "ECOYSTEM#236") in village.links()
    assert ("WAZAA#31", "uses", "FLUENCE#20") not in village.links()
    assert asked(village, "/issues/31") > before


@in_order
@pytest.mark.parametrize(
    ("author", "editor", "counts"),
    [("tom", "renobot", False), ("stranger", "anna", True), ("renobot", "anna", True)],
)
def test_a_body_counts_as_its_editors_even_if_a_comment_tells_of_it_first(
    author: str, editor: str, counts: bool, order: Order
) -> None:
    village = settled()
    item = place(village.open(author, "WAZAA", "Anew"))
    village.flow()
    village.now = Instant(village.now + 2_000)
    village.act(acts.EditIssue(editor, item.repo, item.number, body="Depends on #31"))
    village.now = Instant(village.now + 2_000)
    village.say("rita", f"WAZAA#{item.number}", "hello")
    carry(village, order)

    link = (f"WAZAA#{item.number}", "depends-on", "WAZAA#31")
    assert village.links(confirmed=False) == ({link} if counts else set())
    assert village.links() == ({link} if counts else set())


@in_order
def test_a_deleted_comment_does_not_come_back(order: Order) -> None:
    village = settled()
    comment = village.say("tom", "WAZAA#29", "Depends on #31")
    village.act(acts.DeleteComment("tom", comment))
    carry(village, order)

    assert village.links(confirmed=False) == set()


def test_an_installation_that_nobody_announced_is_surveyed_before_its_words_are_read() -> None:
    village = settled()
    village.act(acts.Uninstall("anna", "partner"))
    village.flow()
    village.act(acts.Install("anna", "partner"))
    for hook in village.world.due_webhooks(village.now):
        village.world.delivered(hook, 202, village.now)  # another door took it
    before = len(village.payloads())
    village.say("tom", "partner/Shop#5", "Depends on WAZAA#31\n\n/ecos help")
    village.flow()

    assert len(village.said("partner/Shop#5")) == 1
    assert ("Shop#5", "depends-on", "WAZAA#31") in village.links()
    news = village.payloads()[before:]
    inbounds = [one.inbound for one in news if isinstance(one, Received)]
    facts = [type(one.facts[0]) for one in news if isinstance(one, Decided) and one.facts]
    assert isinstance(inbounds[0], CommentWritten)
    assert isinstance(inbounds[1], InstallationChanged)
    assert facts[0] is InstallationObserved


@in_order
def test_a_transferred_issue_is_read_where_it_came_to(order: Order) -> None:
    village = settled()
    moving = place(village.open("tom", "WAZAA", "Moving", "Depends on FLUENCE#20"))
    village.flow()
    village.act(acts.TransferIssue("anna", moving.repo, moving.number, place("ECOYSTEM#236").repo))
    carry(village, order)

    assert village.links() == {("ECOYSTEM#237", "depends-on", "FLUENCE#20")}


@pytest.mark.parametrize("body", [True, False], ids=["the body", "the title alone"])
def test_who_changes_a_title_lends_the_body_no_right(body: bool) -> None:
    village = settled()
    rita = place(village.open("rita", "WAZAA", "A wish"))
    village.flow()
    village.act(acts.EditIssue("rita", rita.repo, rita.number, body="Depends on #31"))
    (lost,) = village.world.due_webhooks(village.now)
    village.world.delivered(lost, 202, village.now)  # another door took it
    village.now = Instant(village.now + 2_000)
    words = "Depends on #31." if body else "Depends on #31"
    village.act(acts.EditIssue("anna", rita.repo, rita.number, title="A plan", body=words))
    village.flow()

    wanted = ("WAZAA#32", "depends-on", "WAZAA#31")
    assert wanted in village.links(confirmed=False)
    assert (wanted in village.links()) is body


GONE = [
    acts.ChangeVisibility("anna", RepoName("partner", "Shop"), Visibility.PRIVATE),
    acts.DeleteRepository("anna", RepoName("partner", "Shop")),
]


@pytest.mark.parametrize("act", GONE, ids=["hidden", "deleted"])
def test_what_went_between_decision_and_reply_is_not_named(act: acts.Act) -> None:
    away = FaultPlan(rules=(Rule(Status(502), "POST", "/issues/29/comments", times=3),))
    village = Village(plan=away)
    village.flow()
    village.say("anna", "WAZAA#29", "/ecos status partner/Shop#5\n/ecos why partner/Shop#5")
    village.say("anna", "WAZAA#29", "/ecos link partner/Shop#5 as uses")
    village.wait(2_000)
    assert village.said("WAZAA#29") == []
    village.act(act)
    village.flow()

    assert len(village.said("WAZAA#29")) == 2
    assert not [said for said in village.said("WAZAA#29") if "Shop" in said or "till" in said]
    assert all("There is no such issue" in said for said in village.said("WAZAA#29"))


@pytest.mark.parametrize("installation", [True, False], ids=["", "a hook of no App"])
def test_words_that_came_back_within_a_second_are_asked_about_no_more(installation: bool) -> None:
    village = settled()
    comment = village.say("tom", "WAZAA#29", "Depends on #31")
    village.edit("tom", comment, "Depends on #30")
    village.edit("tom", comment, "Depends on #31")
    hooks = list(village.world.due_webhooks(village.now))
    if not installation:
        hooks = [_of_no_app(hook) for hook in hooks]
    for hook in hooks:
        village._doorstep.append(hook)
        village.flow()

    assert village.links(confirmed=False) == {("WAZAA#29", "depends-on", "WAZAA#31")}
    assert asked(village, f"/issues/comments/{comment}") == installation


def _of_no_app(hook: Webhook) -> Webhook:
    payload = json.loads(hook.body)
    del payload["installation"]
    return saying(hook, payload)


def test_a_repository_that_nobody_announced_is_known_by_its_own_words() -> None:
    missing = VILLAGE.replace(
        "gerivdb/Extension:\n", "gerivdb/Extension:\n      installed: false\n"
    )
    village = Village(store=village_store(missing))
    village.flow()
    every = tuple(RepoName("gerivdb", name) for name in ("WAZAA", "FLUENCE", "Extension"))
    village.act(acts.ChooseRepositories("anna", "gerivdb", every))
    for hook in village.world.due_webhooks(village.now):
        village.world.delivered(hook, 202, village.now)  # another door took it
    village.say("anna", "Extension#1", "Uses FLUENCE#20\n\nDepends on #2")
    village.flow()

    assert village.links() == {("Extension#1", "uses", "FLUENCE#20")}


def test_an_owner_of_the_ecosystem_without_the_app_is_not_asked() -> None:
    village = Village(policy=policy(owners=["gerivdb", "partner", "absent"]))
    village.flow()
    village.say("tom", "WAZAA#29", "Depends on absent/Thing#1")
    village.flow()

    assert village.links(confirmed=False) == set()
    assert asked(village, "/repos/absent") == 0
