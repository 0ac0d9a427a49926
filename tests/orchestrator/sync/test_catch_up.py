"""After an outage, missed webhooks are read back fast, commands first, and each command is answered once."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.record import codec
from bot.record.payload import DeliveryMissed
from bot.state.feature_tables.waivers import WAIVERS
from bot.vocabulary import Visibility
from tests.orchestrator.sync.test_missed import HOUR, MINUTE, asked, life, missed, settled
from tests.orchestrator.sync.test_outages import unheard
from tests.replica.harness import ReplicaHarness, place, policy

WAZAA = place("WAZAA#31").repo
THREADS = ("WAZAA#31", "WAZAA#30", "FLUENCE#20", "ECOYSTEM#236", "DevTools#162")


def outage(harness: ReplicaHarness, webhooks: int, commands: int) -> None:
    """So many webhooks fail while ecos is down; the commands are spread among them. Then it starts."""
    wait, where = unheard(harness), place("Extension#1")
    for nth in range(webhooks):
        command, rest = divmod(nth + 1, webhooks // commands)
        if rest == 0:
            harness.say("anna", THREADS[command % len(THREADS)], "/ecos status")
        else:
            harness.act(acts.EditIssue("anna", where.repo, where.number, title=f"Title {nth}"))
        wait(1_000)
    wait(MINUTE)
    harness.die()


def read_back(harness: ReplicaHarness) -> int:
    """The milliseconds until no webhook is missing any more."""
    began = harness.now
    while not harness.state.missed:
        harness.step()
    while harness.state.missed:
        harness.step()
    return harness.now - began


def replies(harness: ReplicaHarness) -> int:
    return sum(len(harness.said(one)) for one in THREADS)


def arrivals(harness: ReplicaHarness) -> list[str]:
    """The events of the missed webhooks, in the order in which they entered the log."""
    entries = [one.entry for one in harness.history.read()]
    notes = {one.key: codec.decode(one) for one in entries if one.kind == "delivery-missed"}
    came = (notes.get(one.key) for one in entries if one.kind == "received")
    return [one.event for one in came if isinstance(one, DeliveryMissed)]


@pytest.mark.parametrize("webhooks", [20, pytest.param(1_000, marks=pytest.mark.long)])
def test_missed_webhooks_are_read_back_within_five_minutes_commands_first(webhooks: int) -> None:
    harness, commands = settled(), webhooks // 10
    outage(harness, webhooks, commands)
    took = read_back(harness)
    harness.flow()
    harness.wait(HOUR)

    assert len(missed(harness)) == webhooks
    assert took < 5 * MINUTE
    assert arrivals(harness) == ["issue_comment"] * commands + ["issues"] * (webhooks - commands)
    assert replies(harness) == commands
    assert harness.words[harness.state.items[harness.id("Extension#1")].title] == (
        f"Title {webhooks - 2}"
    )
    statuses = {one.status for one in harness.world.journal if isinstance(one, Requested)}
    assert not statuses & {403, 429}, "no limit of GitHub was hit"


def test_a_repository_that_was_hidden_meanwhile_is_known_as_that_before_any_command() -> None:
    harness = settled()
    for _ in range(6):
        harness.say("anna", "WAZAA#31", "/ecos status")
    harness.act(acts.ChangeVisibility("anna", place("FLUENCE#20").repo, Visibility.PRIVATE))
    unheard(harness)(MINUTE)
    harness.die()
    read_back(harness)

    assert arrivals(harness) == ["repository", *["issue_comment"] * 6]


@pytest.mark.parametrize("status", [404, 502])
def test_payloads_that_github_does_not_show_come_later_or_are_sent_again(status: int) -> None:
    harness = settled()
    harness.world.faults = FaultPlan(rules=(Rule(Status(status), "GET", r"/deliveries/\d+$", 12),))
    outage(harness, 12, 4)
    read_back(harness)
    harness.flow()

    assert replies(harness) == 4
    assert asked(harness) == (12 if status == 404 else 0)


@pytest.mark.parametrize("webhooks", [pytest.param(1, marks=pytest.mark.long), 6])
def test_missed_webhooks_that_ecos_ignores_do_not_stay_missing(webhooks: int) -> None:
    harness = ReplicaHarness(policy=policy(owners=["gerivdb"], adopted=["gerivdb"]))
    harness.flow()
    for _ in range(webhooks):
        harness.say("tom", "partner/Shop#5", "/ecos help")
    unheard(harness)(MINUTE)
    for _ in range(2):
        harness.die()
        harness.wait(2 * MINUTE)

    assert not harness.state.missed
    assert [life(harness, one) for one in missed(harness)] == [
        ["delivery-missed", "reconciled"]
    ] * webhooks
    assert not harness.said("partner/Shop#5")


def missing(harness: ReplicaHarness, *deeds: acts.Act) -> None:
    """The webhooks of these acts fail, and so many others that all are read back by rank."""
    wait = unheard(harness)
    for act in deeds:
        harness.act(act)
        wait(20_000)
    outage(harness, 6, 1)
    harness.wait(HOUR)


def test_a_command_takes_back_the_button_that_was_pressed_before_it() -> None:
    harness = ReplicaHarness(policy=policy(checks="gate"))
    harness.rewrite("anna", "WAZAA#30", "Depends on FLUENCE#20")
    harness.wait(MINUTE)
    press = acts.PressButton("anna", WAZAA, 30, "ecos / dependencies", "waive")
    missing(harness, press, acts.Comment("anna", WAZAA, 30, "/ecos unwaive"))

    assert arrivals(harness)[:2] == ["check_run", "issue_comment"]
    assert not WAIVERS.of(harness.state)


@pytest.mark.parametrize(
    ("act", "command", "event"),
    [
        (acts.Assign("anna", WAZAA, 31, "tom"), "claim", "issues"),
        (
            acts.Block("anna", WAZAA, 31, place("FLUENCE#20")),
            "unlink FLUENCE#20",
            "issue_dependencies",
        ),
    ],
    ids=["assignment", "relation"],
)
def test_a_command_comes_after_what_its_comment_does_not_show(
    act: acts.Act, command: str, event: str
) -> None:
    harness = settled()
    missing(harness, act, acts.Comment("anna", WAZAA, 31, f"/ecos {command}"))

    assert arrivals(harness)[0] == event


def test_an_older_comment_does_not_make_a_published_repository_count_as_private() -> None:
    harness, vault = settled(), place("Vault#7").repo
    harness.say("anna", "Vault#7", "Depends on Inner#3")
    harness.wait(MINUTE)
    publish = acts.ChangeVisibility("anna", vault, Visibility.PUBLIC)
    missing(harness, acts.Comment("anna", vault, 7, "A remark"), publish)
    harness.say("anna", "Vault#7", "/ecos status")
    harness.wait(MINUTE)

    assert "Inner" not in harness.said("Vault#7")[-1]
