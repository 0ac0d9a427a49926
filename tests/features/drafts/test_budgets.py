"""What models may be used for, where more than one draft is in hand."""

import asyncio
from collections.abc import Callable

import pytest

from bot.crews.port import Finished, Job, Step
from bot.crews.settings import DEFAULT_DAY_BUDGET, DEFAULT_RUN_BUDGET, UNBOUNDED
from bot.features.drafts.table import OPEN_DRAFTS
from bot.record.draft import DraftEngine, ModelUsage
from bot.state.feature_tables.spent import get_model_usage_today
from tests.features.drafts.test_drafts import DOCS, PLAN, planned, proposals
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import Course, Life


def two_at_once() -> ReplicaHarness:
    harness = planned(Course(drafting=60_000))
    harness.rewrite("anna", "WAZAA#31", PLAN)
    harness.flow()
    harness.say("anna", "WAZAA#29", DOCS)
    harness.say("anna", "WAZAA#31", DOCS)
    harness.flow()
    return harness


def test_what_one_draft_has_in_hand_the_next_cannot_have() -> None:
    first, second = (job.allowance for job in two_at_once().jobs)

    assert first == DEFAULT_RUN_BUDGET
    assert second.calls == min(DEFAULT_RUN_BUDGET.calls, DEFAULT_DAY_BUDGET.calls - first.calls)


def test_money_that_nobody_bounded_is_there_for_each() -> None:
    """Else the second is told that its budget is used up, before anybody spent anything."""
    first, second = (job.allowance for job in two_at_once().jobs)

    assert (first.micros, second.micros) == (UNBOUNDED, UNBOUNDED)


MOST, REAL = ModelUsage(calls=1, tokens=5_000), ModelUsage(calls=1, tokens=300)


def test_a_booking_outlives_a_crash_and_a_step_replaces_only_its_own(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    calls: list[ModelUsage] = []

    async def run(_: Life, job: Job, stepped: Callable[[Step], None]) -> Finished:
        await job.book(MOST)
        calls.append(get_model_usage_today(harness.state, harness.now))
        await asyncio.sleep(60)
        stepped(Step("matching", "{}", REAL))
        return Finished((), DraftEngine.TEMPLATE)

    monkeypatch.setattr(Life, "run", run)
    harness = planned()
    harness.say("anna", "WAZAA#29", DOCS)
    harness.wait(30_000).die()
    harness.wait(120_000)

    assert calls == [MOST, MOST + MOST]
    assert get_model_usage_today(harness.state, harness.now) == MOST + REAL
    assert [one.spent for one in OPEN_DRAFTS.of(harness.state).values()] == [MOST + REAL]


@pytest.mark.parametrize(
    ("dies", "named"), [(False, "the model `openai/new`"), (True, "a language model")]
)
def test_a_model_is_not_named_for_steps_before_a_restart(
    monkeypatch: pytest.MonkeyPatch, dies: bool, named: str
) -> None:
    """The operator may have restarted ecos to change the model."""

    async def run(_: Life, job: Job, stepped: Callable[[Step], None]) -> Finished:
        if not job.done:
            stepped(Step("matching", "{}", REAL))
        await asyncio.sleep(60)
        return Finished((), DraftEngine.CREW, model="openai/new")

    monkeypatch.setattr(Life, "run", run)
    harness = planned()
    harness.say("anna", "WAZAA#29", DOCS)
    harness.wait(30_000)
    if dies:
        harness.die()
    harness.wait(120_000)
    harness.flow()

    assert f"matched by {named}." in proposals(harness)[0]
