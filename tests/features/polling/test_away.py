"""A laptop sleeps, is stopped and loses its network. That is normal."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from unittest.mock import patch

import pytest

from bot.features.awareness.facts import DigestDue
from bot.features.claims.tools.arguments import Claim
from bot.github.port import Call, GitHubAnswer, NoAnswer, Outcome
from bot.lab.sandbox.direct import Port
from bot.orchestrator.runtime.limits import Limits, PollingSettings
from bot.orchestrator.runtime.recovery import recover_state
from bot.record.payload import Failed, Parked, Received
from bot.state.feature_tables.claims import CLAIMS
from bot.vocabulary import DAY, HOUR, Duration, Instant
from tests.features.claims.harness import MINUTE, AgentHarness
from tests.features.drafts import test_drafts as drafts
from tests.features.polling.harness import ROUND
from tests.replica.virtual import Course

PLAN, CHORE = "WAZAA#29", "WAZAA#31"
NO_NETWORK = NoAnswer("ConnectError", sent=False)
RARELY = PollingSettings(active=Duration(MINUTE))
"""Hours pass quickly with it."""


class Laptop(AgentHarness):
    def __init__(self) -> None:
        limits = Limits(polling=RARELY, asleep=Duration(3 * MINUTE))
        super().__init__(course=Course(limits=limits))

    def sleep(self, duration: int) -> None:
        """As on Windows, where all clocks run on."""
        self.now = Instant(self.now + duration)

    def stop(self, duration: int) -> None:
        self.sleep(duration)
        self.die()

    def given_up(self) -> list[object]:
        return [
            payload
            for payload in self.payloads()
            if isinstance(payload, Parked) or (isinstance(payload, Failed) and not payload.retry_at)
        ]


@contextmanager
def failing(outcome: Outcome = NO_NETWORK, path: str = "", method: str = "") -> Iterator[None]:
    """GitHub gives ``outcome`` for all calls, or for those with ``path`` and ``method``."""
    send = Port.send

    def failed(port: Port, call: Call, now: Instant) -> Outcome:
        return outcome if path in call.path and method in call.method else send(port, call, now)

    with patch.object(Port, "send", failed):
        yield


@pytest.fixture
def laptop() -> Laptop:
    laptop = Laptop()
    laptop.wait(ROUND)
    laptop.warnings.clear()
    return laptop


def test_an_outage_gives_two_lines_and_work_goes_on_at_its_end(laptop: Laptop) -> None:
    laptop.say("anna", PLAN, "/ecos help")
    laptop.say("tom", CHORE, "/ecos link DevTools#162")
    while not (laptop.state.outbox and laptop.state.waiting):
        laptop.step()
    with failing():
        laptop.wait(HOUR)
        entries = laptop.state.applied
        laptop.wait(2 * HOUR + 2 * MINUTE)
        assert laptop.state.applied == entries
        assert laptop.state.waiting
        assert laptop.state.outbox
    laptop.wait(45_000)

    assert (len(laptop.said(PLAN)), len(laptop.links())) == (1, 1)
    assert [line.rpartition("; ")[2] for line in laptop.warnings] == [
        "ecos keeps trying, and then catches up",
        "GitHub answers again",
    ]


def test_so_does_a_start_without_a_network(laptop: Laptop) -> None:
    laptop.say("anna", PLAN, "/ecos help")
    with failing():
        laptop.stop(8 * HOUR)
        laptop.wait(2 * HOUR + 2 * MINUTE)
    laptop.wait(45_000 + ROUND)

    assert (len(laptop.warnings), len(laptop.said(PLAN))) == (2, 1)


def test_a_failure_that_is_no_outage_is_still_reported(laptop: Laptop) -> None:
    laptop.say("tom", CHORE, "/ecos link DevTools#162")
    with failing(GitHubAnswer(502), "/permission"):
        laptop.wait(2 * ROUND)

    assert [line for line in laptop.warnings if "502" in line and "asked again" in line]


@pytest.mark.parametrize("asleep", [True, False])
def test_two_days_away_give_nothing_up(laptop: Laptop, asleep: bool) -> None:
    laptop.say("anna", PLAN, "/ecos help")
    laptop.say("tom", CHORE, "/ecos link DevTools#162")
    with failing(method="POST"), failing(path="/tom/permission"):
        laptop.wait(ROUND)
        laptop.effects.clear()
        while not any(
            isinstance(call, Call) and call.path.endswith("/29/comments") and call.is_write
            for call in laptop.effects
        ):
            laptop.step()  # the reply is under way when the lid closes
        assert laptop.state.waiting
        assert laptop.state.outbox
        (laptop.sleep if asleep else lambda _: None)(2 * DAY)
        with failing():
            laptop.wait(MINUTE if asleep else 26 * HOUR)
        laptop.wait(MINUTE)
    laptop.flow()

    assert (laptop.given_up(), len(laptop.said(PLAN)), len(laptop.links())) == ([], 1, 1)


@pytest.mark.parametrize("away", ["sleep", "stop", "both", "offline"])
def test_an_agent_gets_back_the_time_that_ecos_was_away(laptop: Laptop, away: str) -> None:
    laptop.call("ada", Claim(CHORE))
    laptop.wait(20 * MINUTE)
    laptop.says("anna", PLAN, "The last entry of the evening")
    if away == "offline":
        with failing():
            laptop.wait(HOUR)
            laptop.sleep(8 * HOUR)
            laptop.wait(10 * MINUTE)
    else:
        (laptop.stop if away == "stop" else laptop.sleep)(9 * HOUR)
    if away == "both":
        laptop.wait(MINUTE)
        laptop.stop(HOUR)

    laptop.wait(34 * MINUTE)
    assert laptop.status(CHORE) == "claimed ada"
    assert CLAIMS.of(recover_state(laptop.history)) == CLAIMS.of(laptop.state)
    laptop.wait(10 * MINUTE)
    assert laptop.status(CHORE) == "free"


def test_a_renewal_ends_the_extra_time(laptop: Laptop) -> None:
    token = laptop.call("ada", Claim(CHORE))["token"]
    laptop.sleep(9 * HOUR)
    laptop.wait(MINUTE)
    assert laptop.call("ada", Claim(CHORE, token=token))["ok"]

    laptop.wait(62 * MINUTE)
    assert laptop.status(CHORE) == "free"


def claimed_by_tom(laptop: Laptop) -> None:
    laptop.say("tom", CHORE, "/ecos claim")
    laptop.wait(ROUND)
    assert laptop.status(CHORE) == "claimed @tom"


def test_what_a_person_wrote_days_ago_keeps_the_claim(laptop: Laptop) -> None:
    claimed_by_tom(laptop)
    laptop.sleep(5 * DAY)
    laptop.say("tom", CHORE, "Still at it")
    laptop.sleep(5 * DAY)
    with failing():
        laptop.wait(20 * MINUTE)
    laptop.wait(20 * MINUTE)

    assert (laptop.status(CHORE), laptop.said(CHORE)) == ("claimed @tom", [])


def test_a_person_is_warned_after_a_long_sleep_and_has_the_usual_time(laptop: Laptop) -> None:
    claimed_by_tom(laptop)
    laptop.sleep(10 * DAY)
    laptop.wait(20 * MINUTE)
    assert len(laptop.said(CHORE)) == 1
    laptop.sleep(32 * HOUR)
    laptop.wait(20 * MINUTE)
    assert laptop.status(CHORE) == "claimed @tom"
    laptop.sleep(2 * HOUR)
    laptop.wait(20 * MINUTE)

    assert (laptop.status(CHORE), len(laptop.said(CHORE))) == ("free", 2)


def test_a_warning_that_was_not_sent_before_a_sleep_does_not_count(laptop: Laptop) -> None:
    claimed_by_tom(laptop)
    laptop.sleep(6 * DAY)
    with failing(method="POST"):
        laptop.wait(5 * MINUTE)
    laptop.sleep(3 * DAY)
    laptop.wait(20 * MINUTE)

    assert (laptop.status(CHORE), len(laptop.said(CHORE))) == ("claimed @tom", 1)


def test_a_silent_person_loses_it_on_a_laptop_that_mostly_sleeps(laptop: Laptop) -> None:
    claimed_by_tom(laptop)
    statuses = []
    for _ in range(8):
        laptop.sleep(DAY - 10 * MINUTE)
        laptop.wait(10 * MINUTE)
        statuses.append(laptop.status(CHORE))

    assert statuses == ["claimed @tom"] * 7 + ["free"]


def test_no_claim_ends_in_a_repository_whose_polls_fail(laptop: Laptop) -> None:
    laptop.call("ada", Claim(CHORE, "10m"))
    laptop.call("ada", Claim("FLUENCE#20", "10m"))
    with failing(GitHubAnswer(500), "/WAZAA/issues", "GET"):
        laptop.wait(15 * MINUTE)
        assert [*laptop.replica.build_polling_report()["failing"]] == ["gerivdb/WAZAA"]

    assert (laptop.status(CHORE), laptop.status("FLUENCE#20")) == ("claimed ada", "free")


def test_a_claim_that_was_overdue_before_a_sleep_still_ends(laptop: Laptop) -> None:
    laptop.call("ada", Claim(CHORE, "10m"))
    with failing(GitHubAnswer(500), "/WAZAA/issues", "GET"):
        laptop.wait(20 * MINUTE)
    laptop.sleep(HOUR)
    laptop.wait(20 * MINUTE)

    assert laptop.status(CHORE) == "free"


def test_an_app_without_a_webhook_needs_no_events(laptop: Laptop) -> None:
    store = laptop.world.store
    laptop.world.store = replace(store, app=replace(store.app, events=()))
    laptop.say("anna", PLAN, "/ecos doctor")
    laptop.wait(ROUND)

    assert laptop.said(PLAN) == ["Nothing to fix in gerivdb/WAZAA."]


def test_a_proposal_that_was_approved_during_a_long_sleep_does_not_expire(laptop: Laptop) -> None:
    laptop.rewrite("anna", PLAN, drafts.PLAN)
    laptop.say("anna", "FLUENCE#20", f"Part of {PLAN}")
    laptop.wait(ROUND).say("anna", PLAN, drafts.DOCS)
    laptop.wait(ROUND).sleep(DAY)
    (proposal,) = (c for c in laptop.own_comments(PLAN) if drafts.proposals(laptop)[0] in c.body)
    laptop.react("anna", proposal.id, "+1")
    laptop.sleep(20 * DAY)
    with failing():
        laptop.wait(MINUTE)
    laptop.wait(3 * ROUND)

    assert drafts.section(laptop) is not None


def test_the_digest_waits_for_the_end_of_an_outage(laptop: Laptop) -> None:
    def digests() -> int:
        received = (entry for entry in laptop.payloads() if isinstance(entry, Received))
        return sum(isinstance(entry.inbound, DigestDue) for entry in received)

    laptop.say("anna", PLAN, "/ecos digest")
    laptop.wait(ROUND).sleep(8 * DAY)
    with failing():
        laptop.wait(HOUR)
    assert digests() == 0
    laptop.wait(15 * MINUTE)
    assert digests() == 1


def test_a_repository_whose_polls_fail_holds_only_its_own_digest(laptop: Laptop) -> None:
    for where in (PLAN, "FLUENCE#20"):
        laptop.say("anna", where, "/ecos digest")
        laptop.wait(ROUND)
    laptop.sleep(8 * DAY)
    with failing(GitHubAnswer(500), "/WAZAA/issues", "GET"):
        laptop.wait(20 * MINUTE)

    inbounds = (entry.inbound for entry in laptop.payloads() if isinstance(entry, Received))
    assert [due.item for due in inbounds if isinstance(due, DigestDue)] == [laptop.id("FLUENCE#20")]
