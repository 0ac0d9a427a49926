"""A clock that was 30 days ahead for a while: once it is right again, nobody waits because of it."""

import pytest

from bot.crews.matching import match_by_similar_words
from bot.crews.port import Finished, Job, Step
from bot.crews.settings import DEFAULT_DAY_BUDGET as DAY_BUDGET
from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan, Rule, Status, TimeoutAfter
from bot.orchestrator.inputs.reply_limit import MAX_REPLIES_PER_HOUR
from bot.record.draft import DraftEngine, ModelUsage
from bot.record.payload import Done
from bot.vocabulary import DAY, HOUR
from tests.features.drafts.test_drafts import DOCS, planned
from tests.orchestrator.sync.test_missed import lose
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import Course

MINUTE = 60_000
PLAN = "WAZAA#29"
RESTARTED = pytest.mark.parametrize("restarted", [True, False], ids=["restarted", "running"])


def wrong(harness: ReplicaHarness | None = None) -> ReplicaHarness:
    """Started with a clock that is 30 days ahead."""
    harness = harness or ReplicaHarness()
    harness.flow()
    harness.ahead = 30 * DAY
    harness.die()
    harness.flow()
    return harness


def set_right(harness: ReplicaHarness, *, restarted: bool) -> None:
    harness.ahead = 0
    if restarted:
        harness.die()
    harness.wait(MINUTE)


def answers(
    harness: ReplicaHarness, text: str = "/ecos help", by: str = "tom", where: str = PLAN
) -> bool:
    """Whether somebody who writes there is answered within a minute."""
    before = len(harness.said(where))
    harness.say(by, where, text)
    harness.wait(MINUTE)
    return len(harness.said(where)) > before


@pytest.mark.long
@RESTARTED
def test_a_busy_thread_is_answered_in_every_hour(restarted: bool) -> None:
    harness = wrong()
    assert all(answers(harness) for _ in range(MAX_REPLIES_PER_HOUR))
    set_right(harness, restarted=restarted)

    assert all(answers(harness) for _ in range(MAX_REPLIES_PER_HOUR - 1))
    harness.wait(HOUR)
    assert all(answers(harness) for _ in range(MAX_REPLIES_PER_HOUR - 1))


@RESTARTED
def test_a_mute_for_two_hours_ends_after_two_hours(restarted: bool) -> None:
    harness = wrong()
    harness.say("anna", PLAN, "/ecos mute for 2h")
    harness.wait(MINUTE)
    set_right(harness, restarted=restarted)

    assert not answers(harness)
    harness.wait(2 * HOUR)
    assert answers(harness)


@pytest.mark.long
@RESTARTED
def test_an_answer_that_was_put_off_comes_within_the_longest_pause(restarted: bool) -> None:
    harness = wrong()
    harness.world.faults = FaultPlan(rules=(Rule(Status(503), path="/comments$", times=1_000),))
    assert not answers(harness)
    harness.wait(HOUR)
    harness.world.faults = NO_FAULTS
    set_right(harness, restarted=restarted)
    harness.wait(15 * MINUTE)

    assert len(harness.said(PLAN)) == 1


@RESTARTED
def test_an_answer_whose_end_nobody_saw_is_looked_for_and_shows_once(restarted: bool) -> None:
    harness = wrong()
    set_right(harness, restarted=restarted)
    harness.world.faults = FaultPlan(rules=(Rule(TimeoutAfter(), path="/comments$"),))
    harness.say("tom", PLAN, "/ecos help")
    while not harness.said(PLAN):
        harness.step()
    harness.die()
    harness.wait(2 * MINUTE)

    assert len(harness.said(PLAN)) == 1
    assert not harness.state.outbox


@RESTARTED
def test_a_roll_up_follows_its_facts_within_minutes(restarted: bool) -> None:
    harness = wrong()
    harness.say("tom", PLAN, "Uses ECOYSTEM#236")
    harness.wait(MINUTE)
    set_right(harness, restarted=restarted)
    for said, shown in (("Uses FLUENCE#20", "FLUENCE"), ("Uses DevTools#162", "DevTools")):
        harness.say("tom", PLAN, said)
        harness.wait(2 * MINUTE)
        assert shown in harness.shown(PLAN)[0]


def test_edits_of_a_roll_up_are_taken_together_again() -> None:
    harness = wrong()
    set_right(harness, restarted=True)
    harness.say("tom", PLAN, "Uses ECOYSTEM#236")
    harness.wait(MINUTE)
    before = writes(harness)
    for where in ("FLUENCE#20", "DevTools#162", "Extension#1"):
        harness.say("tom", PLAN, f"Uses {where}")
        harness.wait(5_000)
    harness.wait(MINUTE)

    assert writes(harness) - before <= 2


def writes(harness: ReplicaHarness) -> int:
    """How often the roll-up was written."""
    return sum(
        isinstance(one, Done)
        and one.text is not None
        and one.comment is not None
        and not one.already
        for one in harness.payloads()
    )


def test_each_day_has_its_own_budget_for_models() -> None:
    spent = ModelUsage(calls=DAY_BUDGET.calls // 2)

    def crew(job: Job) -> tuple[tuple[Step, ...], Finished]:
        return (Step("research", "words", spent),), Finished(
            match_by_similar_words(job.brief), DraftEngine.TEMPLATE
        )

    harness = wrong(planned(Course(crew=crew)))
    set_right(harness, restarted=True)
    for _ in range(3):
        harness.say("anna", PLAN, DOCS)
        harness.wait(DAY)

    assert len({job.allowance for job in harness.jobs}) == 1


@RESTARTED
def test_a_webhook_that_was_lost_is_found_again(restarted: bool) -> None:
    harness = wrong()
    harness.wait(2 * HOUR)
    set_right(harness, restarted=restarted)
    harness.wait(2 * HOUR)
    lose(harness, "/ecos help")
    harness.wait(15 * MINUTE)

    assert len(harness.said(PLAN)) == 1
