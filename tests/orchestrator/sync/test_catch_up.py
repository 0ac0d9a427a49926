"""After an outage, missed webhooks are read back fast, commands first, and each command is answered once."""

import pytest

from bot.basics.vocabulary import Visibility
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.journal import Requested
from bot.record import codec
from bot.record.payload import DeliveryMissed
from bot.state.feature_tables.waivers import WAIVERS
from tests.orchestrator.sync.missed_harness import (
    HOUR,
    MINUTE,
    count_redelivery_requests,
    list_entry_kinds,
    list_missed_delivery_keys,
    start_idle_harness,
)
from tests.orchestrator.sync.outages_harness import make_offline_wait
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

WAZAA = parse_issue_name("WAZAA#31").repo
THREADS = ("WAZAA#31", "WAZAA#30", "FLUENCE#20", "ECOYSTEM#236", "DevTools#162")


def outage(harness: ReplicaHarness, webhooks: int, commands: int) -> None:
    """So many webhooks fail while ecos is down; the commands are spread among them. Then it starts."""
    wait, where = make_offline_wait(harness), parse_issue_name("Extension#1")
    for nth in range(webhooks):
        command, rest = divmod(nth + 1, webhooks // commands)
        if rest == 0:
            harness.comment("anna", THREADS[command % len(THREADS)], "/ecos status")
        else:
            harness.act(acts.EditIssue("anna", where.repo, where.number, title=f"Title {nth}"))
        wait(1_000)
    wait(MINUTE)
    harness.crash_and_restart()


def read_back(harness: ReplicaHarness) -> int:
    """The milliseconds until no webhook is missing any more."""
    began = harness.now
    while not harness.state.missed_deliveries:
        harness.step()
    while harness.state.missed_deliveries:
        harness.step()
    return harness.now - began


def replies(harness: ReplicaHarness) -> int:
    return sum(len(harness.list_reply_texts(thread)) for thread in THREADS)


def arrivals(harness: ReplicaHarness) -> list[str]:
    """The events of the missed webhooks, in the order in which they entered the log."""
    entries = [committed.entry for committed in harness.history.read()]
    notes = {entry.key: codec.decode(entry) for entry in entries if entry.kind == "delivery-missed"}
    came = (notes.get(entry.key) for entry in entries if entry.kind == "received")
    return [note.event for note in came if isinstance(note, DeliveryMissed)]


@pytest.mark.parametrize("webhooks", [20, pytest.param(1_000, marks=pytest.mark.long)])
def test_missed_webhooks_are_fetched_within_five_minutes_commands_first(webhooks: int) -> None:
    harness, commands = start_idle_harness(), webhooks // 10
    outage(harness, webhooks, commands)
    took = read_back(harness)
    harness.run_until_idle()
    harness.wait(HOUR)

    assert len(list_missed_delivery_keys(harness)) == webhooks
    assert took < 5 * MINUTE
    assert arrivals(harness) == ["issue_comment"] * commands + ["issues"] * (webhooks - commands)
    assert replies(harness) == commands
    assert harness.proposed_texts[harness.state.items[harness.get_item_id("Extension#1")].title] == (
        f"Title {webhooks - 2}"
    )
    statuses = {entry.status for entry in harness.world.journal if isinstance(entry, Requested)}
    assert not statuses & {403, 429}, "no limit of GitHub was hit"


def test_missed_visibility_change_is_processed_before_missed_commands() -> None:
    harness = start_idle_harness()
    for _ in range(6):
        harness.comment("anna", "WAZAA#31", "/ecos status")
    harness.act(acts.ChangeVisibility("anna", parse_issue_name("FLUENCE#20").repo, Visibility.PRIVATE))
    make_offline_wait(harness)(MINUTE)
    harness.crash_and_restart()
    read_back(harness)

    assert arrivals(harness) == ["repository", *["issue_comment"] * 6]


@pytest.mark.parametrize("status", [404, 502])
def test_unavailable_webhook_payload_is_refetched_on_502_and_redelivered_on_404(status: int) -> None:
    harness = start_idle_harness()
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(status), "GET", r"/deliveries/\d+$", 12),))
    outage(harness, 12, 4)
    read_back(harness)
    harness.run_until_idle()

    assert replies(harness) == 4
    assert count_redelivery_requests(harness) == (12 if status == 404 else 0)


@pytest.mark.parametrize("webhooks", [pytest.param(1, marks=pytest.mark.long), 6])
def test_missed_webhooks_of_unconfigured_owner_are_cleared_without_reply(webhooks: int) -> None:
    harness = ReplicaHarness(policy=build_test_policy(owners=["gerivdb"], adopted=["gerivdb"]))
    harness.run_until_idle()
    for _ in range(webhooks):
        harness.comment("tom", "partner/Shop#5", "/ecos help")
    make_offline_wait(harness)(MINUTE)
    for _ in range(2):
        harness.crash_and_restart()
        harness.wait(2 * MINUTE)

    assert not harness.state.missed_deliveries
    assert [list_entry_kinds(harness, cause) for cause in list_missed_delivery_keys(harness)] == [
        ["delivery-missed", "reconciled"]
    ] * webhooks
    assert not harness.list_reply_texts("partner/Shop#5")


def missing(harness: ReplicaHarness, *deeds: acts.Act) -> None:
    """The webhooks of these acts fail, and so many others that all are read back by rank."""
    wait = make_offline_wait(harness)
    for act in deeds:
        harness.act(act)
        wait(20_000)
    outage(harness, 6, 1)
    harness.wait(HOUR)


def test_missed_unwaive_command_is_processed_after_earlier_waive_button_press() -> None:
    harness = ReplicaHarness(policy=build_test_policy(checks="gate"))
    harness.edit_body("anna", "WAZAA#30", "Depends on FLUENCE#20")
    harness.wait(MINUTE)
    press = acts.PressButton("anna", WAZAA, 30, "ecos / dependencies", "waive")
    missing(harness, press, acts.Comment("anna", WAZAA, 30, "/ecos unwaive"))

    assert arrivals(harness)[:2] == ["check_run", "issue_comment"]
    assert not WAIVERS.of(harness.state)


@pytest.mark.parametrize(
    ("act", "command", "event"),
    [
        (acts.Assign("anna", WAZAA, 31, "tom"), "claim", "issues"),
        (acts.Block("anna", WAZAA, 31, parse_issue_name("FLUENCE#20")), "unlink FLUENCE#20", "issue_dependencies"),
    ],
    ids=["assignment", "relation"],
)
def test_missed_assignment_or_dependency_event_is_processed_before_later_command(
    act: acts.Act, command: str, event: str
) -> None:
    harness = start_idle_harness()
    missing(harness, act, acts.Comment("anna", WAZAA, 31, f"/ecos {command}"))

    assert arrivals(harness)[0] == event


def test_missed_older_comment_does_not_mark_now_public_repository_as_private() -> None:
    harness, vault = start_idle_harness(), parse_issue_name("Vault#7").repo
    harness.comment("anna", "Vault#7", "Depends on Inner#3")
    harness.wait(MINUTE)
    publish = acts.ChangeVisibility("anna", vault, Visibility.PUBLIC)
    missing(harness, acts.Comment("anna", vault, 7, "A remark"), publish)
    harness.comment("anna", "Vault#7", "/ecos status")
    harness.wait(MINUTE)

    assert "Inner" not in harness.list_reply_texts("Vault#7")[-1]
