"""ecos on a laptop treats sleep, shutdown and loss of the network as normal events."""

import asyncio
from copy import replace

import pytest

from bot.basics.vocabulary import DAY, HOUR, Duration, Instant
from bot.crews.port import Finished, Step
from bot.features.oversight.awareness.facts import DigestDue
from bot.github.port import Call, GitHubAnswer
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.orchestrator.runtime.recovery import recover_state
from bot.record.draft import CrewFault, DraftAuthorKind, ModelUsage
from bot.record.payload import Failed, Parked, Received
from bot.runner_api.agent_tools import Claim
from bot.state.feature_tables.claims import CLAIMS
from tests.choice import mark_long_except
from tests.features.agents.claims.harness import MINUTE, AgentHarness
from tests.features.plans.drafts.drafts_harness import DOCS as DOCS_COMMAND
from tests.features.plans.drafts.drafts_harness import PLAN as DRAFTED_PLAN
from tests.features.plans.drafts.drafts_harness import list_plan_proposals, read_theory_section
from tests.features.upkeep.polling.away_harness import fail_github_calls
from tests.features.upkeep.polling.harness import POLL_ROUND_MS
from tests.replica.virtual import SimulatedProcess, SimulationSettings

pytestmark = pytest.mark.slow

PLAN, CHORE = "WAZAA#29", "WAZAA#31"
RARELY = PollingSettings(active=Duration(MINUTE))
"""Hours pass quickly with it."""


class Laptop(AgentHarness):
    def __init__(self) -> None:
        limits = ReplicaLimits(polling=RARELY, asleep=Duration(3 * MINUTE))
        super().__init__(course=SimulationSettings(limits=limits))

    def sleep(self, duration: int) -> None:
        """As on Windows, where all clocks run on."""
        self.now = Instant(self.now + duration)

    def stop(self, duration: int) -> None:
        self.sleep(duration)
        self.crash_and_restart()

    def given_up(self) -> list[object]:
        return [
            payload
            for payload in self.list_payloads()
            if isinstance(payload, Parked) or (isinstance(payload, Failed) and not payload.retry_at)
        ]


@pytest.fixture
def laptop() -> Laptop:
    laptop = Laptop()
    laptop.wait(POLL_ROUND_MS)
    laptop.warnings.clear()
    return laptop


def test_network_outage_logs_two_warnings_and_work_resumes_afterwards(laptop: Laptop) -> None:
    laptop.comment("anna", PLAN, "/ecos help")
    laptop.comment("tom", CHORE, "/ecos link DevTools#162")
    while not (laptop.state.outbox and laptop.state.waiting_causes):
        laptop.step()
    with fail_github_calls():
        laptop.wait(HOUR)
        entries = laptop.state.applied_index
        laptop.wait(2 * HOUR + 2 * MINUTE)
        assert laptop.state.applied_index == entries
        assert laptop.state.waiting_causes
        assert laptop.state.outbox
    laptop.wait(45_000)

    assert (len(laptop.list_reply_texts(PLAN)), len(laptop.list_links())) == (1, 1)
    assert [line.rpartition("; ")[2] for line in laptop.warnings] == [
        "ecos keeps trying, and then catches up",
        "GitHub answers again",
    ]


def test_start_without_a_network_logs_two_warnings_and_catches_up_later(laptop: Laptop) -> None:
    laptop.comment("anna", PLAN, "/ecos help")
    with fail_github_calls():
        laptop.stop(8 * HOUR)
        laptop.wait(2 * HOUR + 2 * MINUTE)
    laptop.wait(45_000 + POLL_ROUND_MS)

    assert (len(laptop.warnings), len(laptop.list_reply_texts(PLAN))) == (2, 1)


def test_failure_of_a_single_endpoint_is_still_logged_as_a_warning(laptop: Laptop) -> None:
    laptop.comment("tom", CHORE, "/ecos link DevTools#162")
    with fail_github_calls(GitHubAnswer(502), "/permission"):
        laptop.wait(2 * POLL_ROUND_MS)

    assert [line for line in laptop.warnings if "502" in line and "asked again" in line]


@pytest.mark.parametrize("asleep", mark_long_except([True, False], True))
def test_pending_replies_and_events_survive_a_long_sleep_or_outage(laptop: Laptop, asleep: bool) -> None:
    laptop.comment("anna", PLAN, "/ecos help")
    laptop.comment("tom", CHORE, "/ecos link DevTools#162")
    with fail_github_calls(method="POST"), fail_github_calls(path="/tom/permission"):
        laptop.wait(POLL_ROUND_MS)
        laptop.effects.clear()
        while not any(
            isinstance(call, Call) and call.path.endswith("/29/comments") and call.is_write for call in laptop.effects
        ):
            laptop.step()  # the reply is under way when the lid closes
        assert laptop.state.waiting_causes
        assert laptop.state.outbox
        (laptop.sleep if asleep else lambda _: None)(2 * DAY)
        with fail_github_calls():
            laptop.wait(MINUTE if asleep else 26 * HOUR)
        laptop.wait(MINUTE)
    laptop.run_until_idle()

    assert (laptop.given_up(), len(laptop.list_reply_texts(PLAN)), len(laptop.list_links())) == ([], 1, 1)


@pytest.mark.parametrize("away", mark_long_except(["sleep", "stop", "both", "offline"], "both", "offline"))
def test_agent_claim_is_extended_by_the_downtime_of_ecos(laptop: Laptop, away: str) -> None:
    laptop.call("ada", Claim(CHORE))
    laptop.wait(20 * MINUTE)
    laptop.comment_and_settle("anna", PLAN, "The last entry of the evening")
    if away == "offline":
        with fail_github_calls():
            laptop.wait(HOUR)
            laptop.sleep(8 * HOUR)
            laptop.wait(10 * MINUTE)
    else:
        (laptop.stop if away == "stop" else laptop.sleep)(9 * HOUR)
    if away == "both":
        laptop.wait(MINUTE)
        laptop.stop(HOUR)

    laptop.wait(34 * MINUTE)
    assert laptop.describe_holder(CHORE) == "claimed ada"
    assert CLAIMS.of(recover_state(laptop.history)) == CLAIMS.of(laptop.state)
    laptop.wait(10 * MINUTE)
    assert laptop.describe_holder(CHORE) == "free"


def test_renewing_a_claim_drops_its_downtime_extension(laptop: Laptop) -> None:
    token = laptop.call("ada", Claim(CHORE))["token"]
    laptop.sleep(9 * HOUR)
    laptop.wait(MINUTE)
    assert laptop.call("ada", Claim(CHORE, token=token))["ok"]

    laptop.wait(62 * MINUTE)
    assert laptop.describe_holder(CHORE) == "free"


def claimed_by_tom(laptop: Laptop) -> None:
    laptop.comment("tom", CHORE, "/ecos claim")
    laptop.wait(POLL_ROUND_MS)
    assert laptop.describe_holder(CHORE) == "claimed @tom"


def test_comment_written_while_ecos_slept_keeps_a_persons_claim_alive(laptop: Laptop) -> None:
    claimed_by_tom(laptop)
    laptop.sleep(5 * DAY)
    laptop.comment("tom", CHORE, "Still at it")
    laptop.sleep(5 * DAY)
    with fail_github_calls():
        laptop.wait(20 * MINUTE)
    laptop.wait(20 * MINUTE)

    assert (laptop.describe_holder(CHORE), laptop.list_reply_texts(CHORE)) == ("claimed @tom", [])


def test_claim_holder_gets_a_warning_and_the_full_grace_period_after_a_long_sleep(laptop: Laptop) -> None:
    claimed_by_tom(laptop)
    laptop.sleep(10 * DAY)
    laptop.wait(20 * MINUTE)
    assert len(laptop.list_reply_texts(CHORE)) == 1
    laptop.sleep(32 * HOUR)
    laptop.wait(20 * MINUTE)
    assert laptop.describe_holder(CHORE) == "claimed @tom"
    laptop.sleep(2 * HOUR)
    laptop.wait(20 * MINUTE)

    assert (laptop.describe_holder(CHORE), len(laptop.list_reply_texts(CHORE))) == ("free", 2)


def test_claim_does_not_expire_if_its_warning_was_not_posted_before_a_sleep(laptop: Laptop) -> None:
    claimed_by_tom(laptop)
    laptop.sleep(6 * DAY)
    with fail_github_calls(method="POST"):
        laptop.wait(5 * MINUTE)
    laptop.sleep(3 * DAY)
    laptop.wait(20 * MINUTE)

    assert (laptop.describe_holder(CHORE), len(laptop.list_reply_texts(CHORE))) == ("claimed @tom", 1)


@pytest.mark.long
def test_inactive_persons_claim_expires_even_if_the_laptop_mostly_sleeps(laptop: Laptop) -> None:
    claimed_by_tom(laptop)
    statuses = []
    for _ in range(8):
        laptop.sleep(DAY - 10 * MINUTE)
        laptop.wait(10 * MINUTE)
        statuses.append(laptop.describe_holder(CHORE))

    assert statuses == ["claimed @tom"] * 7 + ["free"]


def test_claims_do_not_expire_in_a_repository_whose_polls_fail(laptop: Laptop) -> None:
    laptop.call("ada", Claim(CHORE, "10m"))
    laptop.call("ada", Claim("FLUENCE#20", "10m"))
    with fail_github_calls(GitHubAnswer(500), "/WAZAA/issues", "GET"):
        laptop.wait(15 * MINUTE)
        assert [*laptop.replica.build_polling_report()["failing"]] == ["gerivdb/WAZAA"]

    assert (laptop.describe_holder(CHORE), laptop.describe_holder("FLUENCE#20")) == ("claimed ada", "free")


def test_claim_that_was_overdue_before_a_sleep_still_expires(laptop: Laptop) -> None:
    laptop.call("ada", Claim(CHORE, "10m"))
    with fail_github_calls(GitHubAnswer(500), "/WAZAA/issues", "GET"):
        laptop.wait(20 * MINUTE)
    laptop.sleep(HOUR)
    laptop.wait(20 * MINUTE)

    assert laptop.describe_holder(CHORE) == "free"


def test_doctor_does_not_require_event_subscriptions_for_a_polling_app(laptop: Laptop) -> None:
    store = laptop.world.store
    laptop.world.store = replace(store, app=replace(store.app, events=()))
    laptop.comment("anna", PLAN, "/ecos doctor")
    laptop.wait(POLL_ROUND_MS)

    assert laptop.list_reply_texts(PLAN) == ["Nothing to fix in gerivdb/WAZAA."]


def test_a_proposal_that_was_approved_during_a_long_sleep_does_not_expire(laptop: Laptop) -> None:
    laptop.edit_body("anna", PLAN, DRAFTED_PLAN)
    laptop.comment("anna", "FLUENCE#20", f"Part of {PLAN}")
    laptop.wait(POLL_ROUND_MS).comment("anna", PLAN, DOCS_COMMAND)
    laptop.wait(POLL_ROUND_MS).sleep(DAY)
    (proposal,) = (c for c in laptop.list_own_comments(PLAN) if list_plan_proposals(laptop)[0] in c.body)
    laptop.react("anna", proposal.id, "+1")
    laptop.sleep(20 * DAY)
    with fail_github_calls():
        laptop.wait(MINUTE)
    laptop.wait(3 * POLL_ROUND_MS)

    assert read_theory_section(laptop) is not None


@pytest.mark.parametrize("sleeps", [True, False])
def test_model_job_that_a_sleep_broke_goes_on_once_with_the_rest_of_its_budget(laptop, monkeypatch, sleeps) -> None:
    jobs = []

    async def run(_, job, stepped):
        jobs.append(job)
        if not job.done:
            stepped(Step("matching", "{}", ModelUsage(calls=1)))
        await job.book(ModelUsage(calls=1))
        await asyncio.sleep(60)
        return Finished((), DraftAuthorKind.TEMPLATE, fault=CrewFault.LATE)

    monkeypatch.setattr(SimulatedProcess, "run", run)
    laptop.edit_body("anna", PLAN, DRAFTED_PLAN)
    laptop.comment("anna", "FLUENCE#20", f"Part of {PLAN}")
    laptop.wait(POLL_ROUND_MS).comment("anna", PLAN, DOCS_COMMAND)
    while not jobs:
        laptop.wait(10_000)
    if sleeps:
        laptop.sleep(8 * HOUR)
        with fail_github_calls():
            laptop.wait(5 * MINUTE)
        assert len(jobs) == 1
    laptop.wait(3 * POLL_ROUND_MS)

    first, *later = jobs
    assert [(len(job.done), first.allowance.calls - job.allowance.calls) for job in later] == [(1, 2)] * sleeps
    assert len(list_plan_proposals(laptop)) == 1


def test_status_that_was_asked_during_a_sleep_shows_what_changed_in_other_repositories(laptop: Laptop) -> None:
    laptop.sleep(HOUR)
    for text in ("/ecos link DevTools#162", "/ecos unlink DevTools#162", f"Blocks {CHORE}"):
        laptop.comment("anna", "FLUENCE#20", text)
    laptop.comment("anna", CHORE, "/ecos status")
    laptop.sleep(HOUR)
    laptop.wait(2 * POLL_ROUND_MS)

    (reply,) = laptop.list_reply_texts(CHORE)
    assert "**blocked**" in reply


def test_the_digest_waits_for_the_end_of_an_outage(laptop: Laptop) -> None:
    def digests() -> int:
        received = (entry for entry in laptop.list_payloads() if isinstance(entry, Received))
        return sum(isinstance(entry.inbound, DigestDue) for entry in received)

    laptop.comment("anna", PLAN, "/ecos digest")
    laptop.wait(POLL_ROUND_MS).sleep(8 * DAY)
    with fail_github_calls():
        laptop.wait(HOUR)
    assert digests() == 0
    laptop.wait(15 * MINUTE)
    assert digests() == 1


def test_failing_polls_delay_only_the_digest_of_the_affected_repository(laptop: Laptop) -> None:
    for where in (PLAN, "FLUENCE#20"):
        laptop.comment("anna", where, "/ecos digest")
        laptop.wait(POLL_ROUND_MS)
    laptop.sleep(8 * DAY)
    with fail_github_calls(GitHubAnswer(500), "/WAZAA/issues", "GET"):
        laptop.wait(20 * MINUTE)

    inbounds = (entry.inbound for entry in laptop.list_payloads() if isinstance(entry, Received))
    assert [due.item for due in inbounds if isinstance(due, DigestDue)] == [laptop.get_item_id("FLUENCE#20")]
