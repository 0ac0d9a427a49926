"""After a clock that ran 30 days ahead is corrected, no work is delayed because of the wrong times."""

import pytest

from bot.basics.vocabulary import DAY, HOUR
from bot.crews.matching import match_by_similar_words
from bot.crews.port import CrewRequest, Finished, Step
from bot.crews.settings import DEFAULT_DAY_BUDGET as DAY_BUDGET
from bot.lab.sandbox.faults import NO_FAULTS, ErrorStatus, FaultSchedule, Rule, TimeoutAfter
from bot.orchestrator.inputs.reply_limit import MAX_REPLIES_PER_HOUR
from bot.record.draft import DraftAuthorKind, ModelUsage
from bot.record.payload import Done
from tests.features.plans.drafts.drafts_harness import DOCS, start_with_plan
from tests.orchestrator.sync.missed_harness import comment_and_lose_webhook
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

MINUTE = 60_000
PLAN = "WAZAA#29"
RESTARTED = pytest.mark.parametrize("restarted", [True, False], ids=["restarted", "running"])


def wrong(harness: ReplicaHarness | None = None) -> ReplicaHarness:
    """Started with a clock that is 30 days ahead."""
    harness = harness or ReplicaHarness()
    harness.run_until_idle()
    harness.clock_ahead_ms = 30 * DAY
    harness.crash_and_restart()
    harness.run_until_idle()
    return harness


def set_right(harness: ReplicaHarness, *, restarted: bool) -> None:
    harness.clock_ahead_ms = 0
    if restarted:
        harness.crash_and_restart()
    harness.wait(MINUTE)


def answers(harness: ReplicaHarness, text: str = "/ecos help", by: str = "tom", where: str = PLAN) -> bool:
    """Whether somebody who writes there is answered within a minute."""
    before = len(harness.list_reply_texts(where))
    harness.comment(by, where, text)
    harness.wait(MINUTE)
    return len(harness.list_reply_texts(where)) > before


@pytest.mark.long
@RESTARTED
def test_hourly_reply_budget_of_a_thread_renews_after_the_clock_is_set_back(restarted: bool) -> None:
    harness = wrong()
    assert all(answers(harness) for _ in range(MAX_REPLIES_PER_HOUR))
    set_right(harness, restarted=restarted)

    assert all(answers(harness) for _ in range(MAX_REPLIES_PER_HOUR - 1))
    harness.wait(HOUR)
    assert all(answers(harness) for _ in range(MAX_REPLIES_PER_HOUR - 1))


@RESTARTED
def test_two_hour_mute_ends_on_time_after_the_clock_is_set_back(restarted: bool) -> None:
    harness = wrong()
    harness.comment("anna", PLAN, "/ecos mute for 2h")
    harness.wait(MINUTE)
    set_right(harness, restarted=restarted)

    assert not answers(harness)
    harness.wait(2 * HOUR)
    assert answers(harness)


@pytest.mark.long
@RESTARTED
def test_failed_reply_is_retried_within_the_maximum_backoff_after_the_clock_is_set_back(restarted: bool) -> None:
    harness = wrong()
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(503), path="/comments$", times=1_000),))
    assert not answers(harness)
    harness.wait(HOUR)
    harness.world.faults = NO_FAULTS
    set_right(harness, restarted=restarted)
    harness.wait(15 * MINUTE)

    assert len(harness.list_reply_texts(PLAN)) == 1


@RESTARTED
def test_timed_out_reply_is_not_posted_twice_after_the_clock_is_set_back(restarted: bool) -> None:
    harness = wrong()
    set_right(harness, restarted=restarted)
    harness.world.faults = FaultSchedule(rules=(Rule(TimeoutAfter(), path="/comments$"),))
    harness.comment("tom", PLAN, "/ecos help")
    while not harness.list_reply_texts(PLAN):
        harness.step()
    harness.crash_and_restart()
    harness.wait(2 * MINUTE)

    assert len(harness.list_reply_texts(PLAN)) == 1
    assert not harness.state.outbox


@RESTARTED
def test_rollup_is_updated_within_minutes_after_the_clock_is_set_back(restarted: bool) -> None:
    harness = wrong()
    harness.comment("tom", PLAN, "Uses ECOYSTEM#236")
    harness.wait(MINUTE)
    set_right(harness, restarted=restarted)
    for said, shown in (("Uses FLUENCE#20", "FLUENCE"), ("Uses DevTools#162", "DevTools")):
        harness.comment("tom", PLAN, said)
        harness.wait(2 * MINUTE)
        assert shown in harness.list_roll_up_texts(PLAN)[0]


def test_rollup_edits_are_still_batched_after_the_clock_is_set_back() -> None:
    harness = wrong()
    set_right(harness, restarted=True)
    harness.comment("tom", PLAN, "Uses ECOYSTEM#236")
    harness.wait(MINUTE)
    before = writes(harness)
    for where in ("FLUENCE#20", "DevTools#162", "Extension#1"):
        harness.comment("tom", PLAN, f"Uses {where}")
        harness.wait(5_000)
    harness.wait(MINUTE)

    assert writes(harness) - before <= 2


def writes(harness: ReplicaHarness) -> int:
    """How often the roll-up was written."""
    return sum(
        isinstance(payload, Done) and payload.text is not None and payload.comment is not None and not payload.already
        for payload in harness.list_payloads()
    )


def test_daily_model_budget_renews_after_the_clock_is_set_back() -> None:
    spent = ModelUsage(calls=DAY_BUDGET.calls // 2)

    def crew(job: CrewRequest) -> tuple[tuple[Step, ...], Finished]:
        return (Step("research", "words", spent),), Finished(
            match_by_similar_words(job.brief), DraftAuthorKind.TEMPLATE
        )

    harness = wrong(start_with_plan(SimulationSettings(crew=crew)))
    set_right(harness, restarted=True)
    for _ in range(3):
        harness.comment("anna", PLAN, DOCS)
        harness.wait(DAY)

    assert len({job.allowance for job in harness.jobs}) == 1


@pytest.mark.long
@RESTARTED
def test_lost_webhook_is_recovered_after_the_clock_is_set_back(restarted: bool) -> None:
    harness = wrong()
    harness.wait(2 * HOUR)
    set_right(harness, restarted=restarted)
    harness.wait(2 * HOUR)
    comment_and_lose_webhook(harness, "/ecos help")
    harness.wait(15 * MINUTE)

    assert len(harness.list_reply_texts(PLAN)) == 1
