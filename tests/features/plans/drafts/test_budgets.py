"""How the model budget is shared between concurrent drafts and accounted for across restarts."""

import asyncio
from collections.abc import Callable
from copy import replace

import pytest

from bot.crews.port import CrewRequest, Finished, Step
from bot.crews.run_budget import BudgetExhausted, RunBudget
from bot.crews.settings import DEFAULT_DAY_BUDGET, DEFAULT_RUN_BUDGET, UNBOUNDED, TokenPrice
from bot.features.plans.drafts.inbounds import CrewReported
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.record.draft import CrewFault, DraftAuthorKind, ModelUsage
from bot.record.payload import Received
from bot.state.feature_tables.model_usage import get_model_usage_today
from tests.features.plans.drafts.drafts_harness import (
    DOCS,
    PLAN,
    list_plan_proposals,
    start_with_plan,
    start_with_proposal,
)
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulatedProcess, SimulationSettings


def two_at_once() -> ReplicaHarness:
    harness = start_with_plan(SimulationSettings(drafting=60_000))
    harness.edit_body("anna", "WAZAA#31", PLAN)
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.comment("anna", "WAZAA#31", DOCS)
    harness.run_until_idle()
    return harness


def test_budget_reserved_by_a_running_draft_is_unavailable_to_the_next_draft() -> None:
    first, second = (job.allowance for job in two_at_once().jobs)

    assert first == DEFAULT_RUN_BUDGET
    assert second.calls == min(DEFAULT_RUN_BUDGET.calls, DEFAULT_DAY_BUDGET.calls - first.calls)


def test_unlimited_cost_budget_stays_unlimited_for_concurrent_drafts() -> None:
    """Else the second is told that its budget is used up, before anybody spent anything."""
    first, second = (job.allowance for job in two_at_once().jobs)

    assert (first.micros, second.micros) == (UNBOUNDED, UNBOUNDED)


MOST, REAL = ModelUsage(calls=1, tokens=5_000), ModelUsage(calls=1, tokens=300)


def test_budget_reservation_survives_a_crash_and_a_step_settles_only_its_own_reservation(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    calls: list[ModelUsage] = []

    async def run(_: SimulatedProcess, job: CrewRequest, stepped: Callable[[Step], None]) -> Finished:
        await job.book(MOST)
        calls.append(get_model_usage_today(harness.state, harness.now))
        await asyncio.sleep(60)
        stepped(Step("matching", "{}", REAL))
        return Finished((), DraftAuthorKind.TEMPLATE)

    monkeypatch.setattr(SimulatedProcess, "run", run)
    harness = start_with_plan()
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.wait(30_000).crash_and_restart()
    harness.wait(120_000)

    assert calls == [MOST, MOST + MOST]
    assert get_model_usage_today(harness.state, harness.now) == MOST + REAL
    assert [draft.spent for draft in OPEN_DRAFTS.of(harness.state).values()] == [MOST + REAL]


@pytest.mark.long
@pytest.mark.parametrize(("dies", "named"), [(False, "the model `openai/new`"), (True, "a language model")])
def test_proposal_omits_the_model_name_if_steps_ran_before_a_restart(
    monkeypatch: pytest.MonkeyPatch, dies: bool, named: str
) -> None:
    """The operator may have restarted ecos to change the model."""

    async def run(_: SimulatedProcess, job: CrewRequest, stepped: Callable[[Step], None]) -> Finished:
        if not job.done:
            stepped(Step("matching", "{}", REAL))
        await asyncio.sleep(60)
        return Finished((), DraftAuthorKind.CREW, model="openai/new")

    monkeypatch.setattr(SimulatedProcess, "run", run)
    harness = start_with_plan()
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.wait(30_000)
    if dies:
        harness.crash_and_restart()
    harness.wait(120_000)
    harness.run_until_idle()

    assert f"matched by {named}." in list_plan_proposals(harness)[0]


@pytest.mark.parametrize(
    ("day_micros", "run_micros", "setting"),
    [(4_000, UNBOUNDED, "ECOS_LLM_DAY_BUDGET"), (5_000_000, 4_000, "ECOS_LLM_RUN_BUDGET")],
)
def test_used_up_budget_is_reported_in_dollars_with_the_setting_that_limits_it(
    day_micros: int, run_micros: int, setting: str
) -> None:
    def reserve_too_much(job: CrewRequest) -> tuple[tuple[Step, ...], Finished]:
        with pytest.raises(BudgetExhausted) as refusal:
            RunBudget(job.allowance, TokenPrice(1_000_000, 1_000_000)).reserve(989, 6_000)
        return (), Finished((), DraftAuthorKind.TEMPLATE, str(refusal.value), CrewFault.UNPAID)

    limits = ReplicaLimits(
        run=replace(DEFAULT_RUN_BUDGET, micros=run_micros), day=replace(DEFAULT_DAY_BUDGET, micros=day_micros)
    )
    harness = start_with_proposal(course=SimulationSettings(crew=reserve_too_much, limits=limits))

    inbounds = [payload.inbound for payload in harness.list_payloads() if isinstance(payload, Received)]
    (trouble,) = [inbound.trouble for inbound in inbounds if isinstance(inbound, CrewReported)]
    assert str(trouble).startswith(
        f"the budget of dollars is used up: 0.004 left, 0.006989 needed; raise `dollars` in {setting}"
    )
