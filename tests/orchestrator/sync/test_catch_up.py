"""After an outage, missed webhooks are read back fast, commands first, and each command is answered once."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.record import codec
from bot.record.payload import DeliveryMissed
from bot.state.feature_tables.waivers import WAIVED
from bot.vocabulary import Visibility
from tests.orchestrator.sync.test_missed import HOUR, MINUTE, asked, life, missed, settled
from tests.orchestrator.sync.test_outages import unheard
from tests.replica.harness import Village, place, policy

WAZAA = place("WAZAA#31").repo
THREADS = ("WAZAA#31", "WAZAA#30", "FLUENCE#20", "ECOYSTEM#236", "DevTools#162")


def outage(village: Village, webhooks: int, commands: int) -> None:
    """So many webhooks fail while ecos is down; the commands are spread among them. Then it starts."""
    wait, where = unheard(village), place("Extension#1")
    for nth in range(webhooks):
        command, rest = divmod(nth + 1, webhooks // commands)
        if rest == 0:
            village.say("anna", THREADS[command % len(THREADS)], "/ecos status")
        else:
            village.act(acts.EditIssue("anna", where.repo, where.number, title=f"Title {nth}"))
        wait(1_000)
    wait(MINUTE)
    village.die()


def read_back(village: Village) -> int:
    """The milliseconds until no webhook is missing any more."""
    began = village.now
    while not village.state.missed:
        village.step()
    while village.state.missed:
        village.step()
    return village.now - began


def replies(village: Village) -> int:
    return sum(len(village.said(one)) for one in THREADS)


def arrivals(village: Village) -> list[str]:
    """The events of the missed webhooks, in the order in which they entered the log."""
    entries = [one.entry for one in village.history.read()]
    notes = {one.key: codec.decode(one) for one in entries if one.kind == "delivery-missed"}
    came = (notes.get(one.key) for one in entries if one.kind == "received")
    return [one.event for one in came if isinstance(one, DeliveryMissed)]


@pytest.mark.parametrize("webhooks", [20, pytest.param(1_000, marks=pytest.mark.long)])
def test_missed_webhooks_are_read_back_within_five_minutes_commands_first(webhooks: int) -> None:
    village, commands = settled(), webhooks // 10
    outage(village, webhooks, commands)
    took = read_back(village)
    village.flow()
    village.wait(HOUR)

    assert len(missed(village)) == webhooks
    assert took < 5 * MINUTE
    assert arrivals(village) == ["issue_comment"] * commands + ["issues"] * (webhooks - commands)
    assert replies(village) == commands
    assert village.words[village.state.items[village.id("Extension#1")].title] == (
        f"Title {webhooks - 2}"
    )
    statuses = {one.status for one in village.world.journal if isinstance(one, Requested)}
    assert not statuses & {403, 429}, "no limit of GitHub was hit"


def test_a_repository_that_was_hidden_meanwhile_is_known_as_that_before_any_command() -> None:
    village = settled()
    for _ in range(6):
        village.say("anna", "WAZAA#31", "/ecos status")
    village.act(acts.ChangeVisibility("anna", place("FLUENCE#20").repo, Visibility.PRIVATE))
    unheard(village)(MINUTE)
    village.die()
    read_back(village)

    assert arrivals(village) == ["repository", *["issue_comment"] * 6]


@pytest.mark.parametrize("status", [404, 502])
def test_payloads_that_github_does_not_show_come_later_or_are_sent_again(status: int) -> None:
    village = settled()
    village.world.faults = FaultPlan(rules=(Rule(Status(status), "GET", r"/deliveries/\d+$", 12),))
    outage(village, 12, 4)
    read_back(village)
    village.flow()

    assert replies(village) == 4
    assert asked(village) == (12 if status == 404 else 0)


@pytest.mark.parametrize("webhooks", [pytest.param(1, marks=pytest.mark.long), 6])
def test_missed_webhooks_that_ecos_ignores_do_not_stay_missing(webhooks: int) -> None:
    village = Village(policy=policy(owners=["gerivdb"], adopted=["gerivdb"]))
    village.flow()
    for _ in range(webhooks):
        village.say("tom", "partner/Shop#5", "/ecos help")
    unheard(village)(MINUTE)
    for _ in range(2):
        village.die()
        village.wait(2 * MINUTE)

    assert not village.state.missed
    assert [life(village, one) for one in missed(village)] == [
        ["delivery-missed", "reconciled"]
    ] * webhooks
    assert not village.said("partner/Shop#5")


def missing(village: Village, *deeds: acts.Act) -> None:
    """The webhooks of these acts fail, and so many others that all are read back by rank."""
    wait = unheard(village)
    for act in deeds:
        village.act(act)
        wait(20_000)
    outage(village, 6, 1)
    village.wait(HOUR)


def test_a_command_takes_back_the_button_that_was_pressed_before_it() -> None:
    village = Village(policy=policy(checks="gate"))
    village.rewrite("anna", "WAZAA#30", "Depends on FLUENCE#20")
    village.wait(MINUTE)
    press = acts.PressButton("anna", WAZAA, 30, "ecos / dependencies", "waive")
    missing(village, press, acts.Comment("anna", WAZAA, 30, "/ecos unwaive"))

    assert arrivals(village)[:2] == ["check_run", "issue_comment"]
    assert not WAIVED.of(village.state)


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
    village = settled()
    missing(village, act, acts.Comment("anna", WAZAA, 31, f"/ecos {command}"))

    assert arrivals(village)[0] == event


def test_an_older_comment_does_not_make_a_published_repository_count_as_private() -> None:
    village, vault = settled(), place("Vault#7").repo
    village.say("anna", "Vault#7", "Depends on Inner#3")
    village.wait(MINUTE)
    publish = acts.ChangeVisibility("anna", vault, Visibility.PUBLIC)
    missing(village, acts.Comment("anna", vault, 7, "A remark"), publish)
    village.say("anna", "Vault#7", "/ecos status")
    village.wait(MINUTE)

    assert "Inner" not in village.said("Vault#7")[-1]
