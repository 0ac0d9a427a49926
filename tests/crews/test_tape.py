"""Recording and replaying model answers, and the retries and budget accounting of the model client.

A replay gives the recorded result without calling the provider, and never invents an answer that was not
recorded.
"""

import stat
from pathlib import Path

import pytest

from bot.basics.vocabulary import DAY
from bot.crews.model_client import ModelClient, ModelQuestion
from bot.crews.run_budget import BudgetExhausted, RunBudget
from bot.crews.settings import UNBOUNDED, CrewSettings, ModelSettings, TokenPrice
from bot.crews.tape import AnswerTape, ModelAnswer, RecordingMissing
from bot.record.draft import DraftAuthorKind, ModelUsage
from bot.state.feature_tables.model_usage import get_model_usage_today, record_model_usage
from bot.state.model import State
from tests.crews.client_harness import build_model_client, get_answer
from tests.crews.conftest import CrewHarnessFactory
from tests.crews.provider import Provider, answer_with_word_model
from tests.crews.roadmap import AMPLE_ALLOWANCE, make_crew_job

PROMPT = ModelQuestion([{"role": "user", "content": "How far?"}])


@pytest.mark.long
def test_recorded_crew_run_replays_identically_without_calling_the_provider(
    homes: CrewHarnessFactory, python: Path, tmp_path: Path
) -> None:
    with Provider() as provider:
        recorded = ModelSettings("openai/fake", provider.url, record=str(tmp_path / "tape"))
        home = homes.build(CrewSettings(python, recorded))
        first, steps = home.run(make_crew_job()), home.steps
    silent = ModelSettings("openai/fake", provider.url, replay=str(tmp_path / "tape"))
    again = homes.build(CrewSettings(python, silent))

    second = again.run(make_crew_job())

    assert first.engine is DraftAuthorKind.CREW
    assert (second, again.steps) == (first, steps)
    assert len(provider.asked) == 2
    assert provider.behaviour is answer_with_word_model

    for file in (tmp_path / "tape").iterdir():
        assert stat.S_IMODE(file.stat().st_mode) == 0o600
        file.unlink()
    missed = again.run(make_crew_job())

    assert missed.engine is DraftAuthorKind.TEMPLATE
    assert "no answer is kept as" in str(missed.trouble)


def test_repeated_prompt_replays_its_recorded_answers_in_order(tmp_path: Path) -> None:
    answers = [ModelAnswer("one", 1, 2, 3), ModelAnswer("two", 4, 5, 6)]
    recording, replaying = AnswerTape(tmp_path), AnswerTape(tmp_path)

    for answered in answers:
        recording.record(recording.allocate_name("m", "p"), answered)

    assert [replaying.replay(replaying.allocate_name("m", "p")) for _ in answers] == answers
    with pytest.raises(RecordingMissing):
        replaying.replay(replaying.allocate_name("m", "p"))
    with pytest.raises(RecordingMissing):
        AnswerTape(tmp_path).replay(AnswerTape(tmp_path).allocate_name("another", "p"))


def test_answer_that_cannot_be_recorded_fails_the_call_and_stays_paid(tmp_path: Path) -> None:
    (tmp_path / "file").touch()
    model = ModelSettings("openai/x", record=str(tmp_path / "file/tape"))
    client = build_client(RunBudget(AMPLE_ALLOWANCE, None), Clock(), model)

    assert get_answer(client, PROMPT, lambda request: ModelAnswer("done", 10, 1)) is None
    assert "cannot be recorded in ECOS_LLM_RECORD" in str(client.failure)
    assert client.spent.calls == 1


class Clock:
    """Time that passes only when somebody sleeps or answers slowly."""

    def __init__(self) -> None:
        self.now = 0
        self.slept: list[float] = []

    def sleep(self, seconds: float) -> None:
        self.slept.append(seconds)


def build_client(budget: RunBudget, clock: Clock, model: ModelSettings | None = None, **options) -> ModelClient:
    return build_model_client(model or ModelSettings("openai/x"), budget, lambda: clock.now, clock.sleep, **options)


class ServiceUnavailable(Exception):
    status_code = 503


def test_each_model_call_attempt_is_charged_before_the_request_is_sent() -> None:
    booked = list[ModelUsage]()
    here = build_client(RunBudget(AMPLE_ALLOWANCE, None), Clock(), book=booked.append)
    seen: list[int] = []

    def away(messages: object) -> ModelAnswer:
        seen.append(booked[-1].calls)
        raise ServiceUnavailable

    assert get_answer(here, PROMPT, away) is None

    assert seen == [1, 2, 3]
    assert booked[-1].tokens == here.spent.tokens
    assert booked[-1].millis == here.model.timeout


def test_transient_model_error_is_retried_with_backoff_and_every_attempt_is_charged() -> None:
    clock, budget = Clock(), RunBudget(AMPLE_ALLOWANCE, None)
    here = build_client(budget, clock)

    def away(messages: object) -> ModelAnswer:
        clock.now += 10
        raise ServiceUnavailable("try\nlater")

    assert get_answer(here, PROMPT, away) is None

    assert str(here.failure) == "try\nlater"
    assert clock.slept == [0.5, 1.0]
    assert (budget.spent.calls, budget.spent.millis) == (3, 30)
    assert budget.spent.tokens >= 3 * 4_000, "an answer that never came may have been written"
    assert here.take_step_cost() == budget.spent


@pytest.mark.parametrize(
    ("name", "reasons"),
    [
        *((name, True) for name in ("openai/gpt-5-mini", "openai/o3", "azure/o4-mini", "x/y/gpt-12")),
        *((name, False) for name in ("openai/gpt-4.1", "azure/gpt-35-turbo", "openai/omni", "ollama/o1x/llama")),
    ],
)
def test_reasoning_models_are_recognized_by_name(name: str, reasons: bool) -> None:
    assert build_client(RunBudget(AMPLE_ALLOWANCE, None), Clock(), ModelSettings(name)).reasons is reasons


def test_permanent_model_error_is_not_retried() -> None:
    clock = Clock()

    def broken(messages: object) -> ModelAnswer:
        raise AttributeError("no choices")

    assert get_answer(build_client(RunBudget(AMPLE_ALLOWANCE, None), clock), PROMPT, broken) is None

    assert clock.slept == []


def test_budget_is_charged_for_actual_usage_instead_of_the_reservation() -> None:
    budget = RunBudget(AMPLE_ALLOWANCE, TokenPrice(2_000_000, 10_000_000))
    here = build_client(budget, Clock())

    get_answer(here, PROMPT, lambda messages: ModelAnswer("done", 1_000, 100))

    assert budget.spent == ModelUsage(calls=1, tokens=1_100, millis=0, micros=3_000)
    assert here.take_step_cost() == budget.spent
    assert here.take_step_cost() == ModelUsage()


def test_tokens_are_estimated_when_the_provider_reports_no_usage() -> None:
    budget = RunBudget(AMPLE_ALLOWANCE, None)

    get_answer(build_client(budget, Clock()), PROMPT, lambda messages: ModelAnswer("done " * 60))

    assert budget.spent.tokens > 100


@pytest.mark.parametrize(
    ("left", "price", "told"),
    [
        (ModelUsage(0, 9_000, 1, UNBOUNDED), None, "calls"),
        (ModelUsage(1, 149, 1, UNBOUNDED), None, "tokens"),
        (ModelUsage(1, 150, 0, UNBOUNDED), None, "milliseconds"),
        (
            ModelUsage(1, 150, 1, 599),
            TokenPrice(2_000_000, 8_000_000),
            "dollars is used up: 0.000599 left, 0.0006 needed",
        ),
        (ModelUsage(1, 150, 1, 10**9), None, "nobody said what the model costs"),
    ],
)
def test_budget_rejects_a_reservation_over_any_limit_or_without_a_known_price(
    left: ModelUsage, price: TokenPrice | None, told: str
) -> None:
    with pytest.raises(BudgetExhausted, match=told):
        RunBudget(left, price).reserve(100, 50)


def test_budget_accepts_a_reservation_exactly_at_its_limits() -> None:
    budget = RunBudget(ModelUsage(1, 150, 1, 600), TokenPrice(2_000_000, 8_000_000))

    assert budget.reserve(100, 50) == ModelUsage(1, 150, 0, 600) == budget.spent


@pytest.mark.parametrize(
    "spent", [ModelUsage(calls=1), ModelUsage(tokens=1), ModelUsage(millis=1), ModelUsage(micros=1)]
)
def test_budget_counts_what_earlier_calls_have_spent(spent: ModelUsage) -> None:
    budget = RunBudget(ModelUsage(1, 150, 1, 600), TokenPrice(2_000_000, 8_000_000))
    budget.settle_reservation(ModelUsage(), spent)

    with pytest.raises(BudgetExhausted):
        budget.reserve(100, 50)


def test_day_counts_what_was_spent_in_place_of_its_booking_and_ends_at_midnight() -> None:
    state = State()
    record_model_usage(state, ModelUsage(calls=9), booked=ModelUsage(), now=DAY)
    record_model_usage(state, ModelUsage(calls=2), booked=ModelUsage(calls=5), now=DAY)

    assert [get_model_usage_today(state, now).calls for now in (2 * DAY - 1, 2 * DAY)] == [6, 0]
