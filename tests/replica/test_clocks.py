"""A clock that was 30 days ahead for a while: once it is right again, nobody waits because of it."""

import pytest

from bot.crews.matching import alike
from bot.crews.port import Finished, Job, Step
from bot.crews.settings import DAY as DAY_BUDGET
from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan, Rule, Status, TimeoutAfter
from bot.orchestrator.inputs.reply_limit import REPLY_BUDGET
from bot.record.draft import Engine, Spent
from bot.record.payload import Done
from bot.vocabulary import DAY, HOUR
from tests.features.drafts.test_drafts import DOCS, planned
from tests.orchestrator.sync.test_missed import lose
from tests.replica.harness import Village
from tests.replica.virtual import Course

MINUTE = 60_000
PLAN = "WAZAA#29"
RESTARTED = pytest.mark.parametrize("restarted", [True, False], ids=["restarted", "running"])


def wrong(village: Village | None = None) -> Village:
    """Started with a clock that is 30 days ahead."""
    village = village or Village()
    village.flow()
    village.ahead = 30 * DAY
    village.die()
    village.flow()
    return village


def set_right(village: Village, *, restarted: bool) -> None:
    village.ahead = 0
    if restarted:
        village.die()
    village.wait(MINUTE)


def answers(village: Village, text: str = "/ecos help", by: str = "tom", where: str = PLAN) -> bool:
    """Whether somebody who writes there is answered within a minute."""
    before = len(village.said(where))
    village.say(by, where, text)
    village.wait(MINUTE)
    return len(village.said(where)) > before


@RESTARTED
def test_a_busy_thread_is_answered_in_every_hour(restarted: bool) -> None:
    village = wrong()
    assert all(answers(village) for _ in range(REPLY_BUDGET))
    set_right(village, restarted=restarted)

    assert all(answers(village) for _ in range(REPLY_BUDGET - 1))
    village.wait(HOUR)
    assert all(answers(village) for _ in range(REPLY_BUDGET - 1))


@RESTARTED
def test_a_mute_for_two_hours_ends_after_two_hours(restarted: bool) -> None:
    village = wrong()
    village.say("anna", PLAN, "/ecos mute for 2h")
    village.wait(MINUTE)
    set_right(village, restarted=restarted)

    assert not answers(village)
    village.wait(2 * HOUR)
    assert answers(village)


@RESTARTED
def test_an_answer_that_was_put_off_comes_within_the_longest_pause(restarted: bool) -> None:
    village = wrong()
    village.world.faults = FaultPlan(rules=(Rule(Status(503), path="/comments$", times=1_000),))
    assert not answers(village)
    village.wait(HOUR)
    village.world.faults = NO_FAULTS
    set_right(village, restarted=restarted)
    village.wait(15 * MINUTE)

    assert len(village.said(PLAN)) == 1


@RESTARTED
def test_an_answer_whose_end_nobody_saw_is_looked_for_and_shows_once(restarted: bool) -> None:
    village = wrong()
    set_right(village, restarted=restarted)
    village.world.faults = FaultPlan(rules=(Rule(TimeoutAfter(), path="/comments$"),))
    village.say("tom", PLAN, "/ecos help")
    while not village.said(PLAN):
        village.step()
    village.die()
    village.wait(2 * MINUTE)

    assert len(village.said(PLAN)) == 1
    assert not village.state.outbox


@RESTARTED
def test_a_roll_up_follows_its_facts_within_minutes(restarted: bool) -> None:
    village = wrong()
    village.say("tom", PLAN, "Uses ECOYSTEM#236")
    village.wait(MINUTE)
    set_right(village, restarted=restarted)
    for said, shown in (("Uses FLUENCE#20", "FLUENCE"), ("Uses DevTools#162", "DevTools")):
        village.say("tom", PLAN, said)
        village.wait(2 * MINUTE)
        assert shown in village.shown(PLAN)[0]


def test_edits_of_a_roll_up_are_taken_together_again() -> None:
    village = wrong()
    set_right(village, restarted=True)
    village.say("tom", PLAN, "Uses ECOYSTEM#236")
    village.wait(MINUTE)
    before = writes(village)
    for where in ("FLUENCE#20", "DevTools#162", "Extension#1"):
        village.say("tom", PLAN, f"Uses {where}")
        village.wait(5_000)
    village.wait(MINUTE)

    assert writes(village) - before <= 2


def writes(village: Village) -> int:
    """How often the roll-up was written."""
    return sum(
        isinstance(one, Done)
        and one.text is not None
        and one.comment is not None
        and not one.already
        for one in village.payloads()
    )


def test_each_day_has_its_own_budget_for_models() -> None:
    spent = Spent(calls=DAY_BUDGET.calls // 2)

    def crew(job: Job) -> tuple[tuple[Step, ...], Finished]:
        return (Step("research", "words", spent),), Finished(alike(job.brief), Engine.TEMPLATE)

    village = wrong(planned(Course(crew=crew)))
    set_right(village, restarted=True)
    for _ in range(3):
        village.say("anna", PLAN, DOCS)
        village.wait(DAY)

    assert len({job.allowance for job in village.jobs}) == 1


@RESTARTED
def test_a_webhook_that_was_lost_is_found_again(restarted: bool) -> None:
    village = wrong()
    village.wait(2 * HOUR)
    set_right(village, restarted=restarted)
    village.wait(2 * HOUR)
    lose(village, "/ecos help")
    village.wait(15 * MINUTE)

    assert len(village.said(PLAN)) == 1
