"""What was recorded is drafted again to the byte without asking anybody; what was not recorded is not made up."""

import stat
from pathlib import Path

import pytest

from bot.crews.model_client import ModelClient, ModelQuestion, Unanswered
from bot.crews.run_budget import BudgetExhausted, RunBudget
from bot.crews.settings import UNBOUNDED, CrewSettings, ModelSettings, Price
from bot.crews.tape import AnswerTape, ModelAnswer, RecordingMissing
from bot.record.draft import DraftEngine, ModelUsage
from tests.crews.conftest import Homes
from tests.crews.provider import Provider, well
from tests.crews.roadmap import AMPLE, job

PROMPT = ModelQuestion([{"role": "user", "content": "How far?"}])


@pytest.mark.long
def test_a_recorded_run_is_replayed_to_the_byte(homes: Homes, python: Path, tmp_path: Path) -> None:
    with Provider() as provider:
        recorded = ModelSettings("openai/fake", provider.url, record=str(tmp_path / "tape"))
        home = homes.build(CrewSettings(python, recorded))
        first, steps = home.run(job()), home.steps
    silent = ModelSettings("openai/fake", provider.url, replay=str(tmp_path / "tape"))
    again = homes.build(CrewSettings(python, silent))

    second = again.run(job())

    assert first.engine is DraftEngine.CREW
    assert (second, again.steps) == (first, steps)
    assert len(provider.asked) == 2
    assert provider.behaviour is well

    for file in (tmp_path / "tape").iterdir():
        assert stat.S_IMODE(file.stat().st_mode) == 0o600
        file.unlink()
    missed = again.run(job())

    assert missed.engine is DraftEngine.TEMPLATE
    assert "no answer is kept as" in str(missed.trouble)


def test_the_same_question_may_have_two_answers_in_one_run(tmp_path: Path) -> None:
    answers = [ModelAnswer("one", 1, 2, 3), ModelAnswer("two", 4, 5, 6)]
    recording, replaying = AnswerTape(tmp_path), AnswerTape(tmp_path)

    for answered in answers:
        recording.record(recording.allocate_name("m", "p"), answered)

    assert [replaying.replay(replaying.allocate_name("m", "p")) for _ in answers] == answers
    with pytest.raises(RecordingMissing):
        replaying.replay(replaying.allocate_name("m", "p"))
    with pytest.raises(RecordingMissing):
        AnswerTape(tmp_path).replay(AnswerTape(tmp_path).allocate_name("another", "p"))


# The desk: what is paid for, and when it asks again.


class Clock:
    """Time that passes only when somebody sleeps or answers slowly."""

    def __init__(self) -> None:
        self.now = 0
        self.slept: list[float] = []

    def sleep(self, seconds: float) -> None:
        self.slept.append(seconds)


def client(budget: RunBudget, clock: Clock, model: ModelSettings | None = None) -> ModelClient:
    return ModelClient(model or ModelSettings("openai/x"), budget, lambda: clock.now, clock.sleep)


class Away(Exception):
    status_code = 503


def test_each_try_is_booked_before_it_is_made() -> None:
    here, booked = client(RunBudget(AMPLE, None), Clock()), list[ModelUsage]()
    here.book = booked.append
    seen: list[int] = []

    def away(messages: object) -> ModelAnswer:
        seen.append(booked[-1].calls)
        raise Away

    with pytest.raises(Unanswered):
        here.get_answer(PROMPT, away)

    assert seen == [1, 2, 3]
    assert booked[-1].tokens == here.spent.tokens
    assert booked[-1].millis == here.model.timeout


def test_what_may_pass_is_tried_again_after_growing_pauses_and_stays_paid() -> None:
    clock, budget = Clock(), RunBudget(AMPLE, None)
    here = client(budget, clock)

    def away(messages: object) -> ModelAnswer:
        clock.now += 10
        raise Away("try\nlater")

    with pytest.raises(Unanswered) as failed:
        here.get_answer(PROMPT, away)

    assert "later" not in str(failed.value), "CrewAI asks again for some words of providers"
    assert isinstance(here.failure, Away)

    assert clock.slept == [0.5, 1.0]
    assert (budget.spent.calls, budget.spent.millis) == (3, 30)
    assert budget.spent.tokens >= 3 * 4_000, "an answer that never came may have been written"
    assert here.take_step_cost() == budget.spent
    assert failed.value.__context__ is None, "CrewAI would see a reason to ask again"


@pytest.mark.parametrize(
    ("name", "reasons"),
    [
        *(
            (name, True)
            for name in ("openai/gpt-5-mini", "openai/o3", "azure/o4-mini", "x/y/gpt-12")
        ),
        *(
            (name, False)
            for name in ("openai/gpt-4.1", "azure/gpt-35-turbo", "openai/omni", "ollama/o1x/llama")
        ),
    ],
)
def test_models_that_take_no_temperature_are_known_by_name(name: str, reasons: bool) -> None:
    assert client(RunBudget(AMPLE, None), Clock(), ModelSettings(name)).reasons is reasons


def test_what_will_not_pass_is_not_tried_again() -> None:
    clock = Clock()

    def broken(messages: object) -> ModelAnswer:
        raise AttributeError("no choices")

    with pytest.raises(Unanswered):
        client(RunBudget(AMPLE, None), clock).get_answer(PROMPT, broken)

    assert clock.slept == []


def test_what_was_used_is_paid_and_not_what_was_reserved() -> None:
    budget = RunBudget(AMPLE, Price(2_000_000, 10_000_000))
    here = client(budget, Clock())

    here.get_answer(PROMPT, lambda messages: ModelAnswer("done", 1_000, 100))

    assert budget.spent == ModelUsage(calls=1, tokens=1_100, millis=0, micros=3_000)
    assert here.take_step_cost() == budget.spent
    assert here.take_step_cost() == ModelUsage()


def test_a_provider_that_does_not_count_is_counted_for() -> None:
    budget = RunBudget(AMPLE, None)

    client(budget, Clock()).get_answer(PROMPT, lambda messages: ModelAnswer("done " * 60))

    assert budget.spent.tokens > 100


@pytest.mark.parametrize(
    ("left", "price", "told"),
    [
        (ModelUsage(0, 9_000, 1, UNBOUNDED), None, "calls"),
        (ModelUsage(1, 149, 1, UNBOUNDED), None, "tokens"),
        (ModelUsage(1, 150, 0, UNBOUNDED), None, "milliseconds"),
        (ModelUsage(1, 150, 1, 599), Price(2_000_000, 8_000_000), "millionths"),
        (ModelUsage(1, 150, 1, 10**9), None, "nobody said what the model costs"),
    ],
)
def test_a_purse_fails_closed(left: ModelUsage, price: Price | None, told: str) -> None:
    with pytest.raises(BudgetExhausted, match=told):
        RunBudget(left, price).reserve(100, 50)


def test_a_purse_bears_what_just_fits() -> None:
    budget = RunBudget(ModelUsage(1, 150, 1, 600), Price(2_000_000, 8_000_000))

    assert budget.reserve(100, 50) == ModelUsage(1, 150, 0, 600) == budget.spent
