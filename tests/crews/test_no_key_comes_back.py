"""Tests that an API key or password that the provider echoes is never shown, stored or recorded."""

import json
from copy import replace
from pathlib import Path

import pytest

from bot.config.crews import read_crew_settings
from bot.config.variables import read_variables_with_defaults
from bot.crews.llm.errors import CrewAIError
from bot.crews.model_client import summarize_error
from bot.crews.settings import SECRET_PLACEHOLDER, CrewSettings, ModelSettings
from bot.crews.worker.errors import describe_error
from bot.record.draft import CrewFault
from tests.crews.answering import make_review_answer
from tests.crews.conftest import CrewHarness, CrewHarnessFactory
from tests.crews.provider import (
    Behaviour,
    Messages,
    Provider,
    Reply,
    answer_with_word_model,
    identify_agent,
    make_completion_reply,
)
from tests.crews.roadmap import make_crew_job

KEY = "k-e-y"
BASIC = "dXNlcjpzM2NyZXQ="
"""``user:s3cret`` in Base64, as basic authentication sends it."""


def quoting(*secrets: str) -> Behaviour:
    told = json.dumps({"error": {"message": f"no access with {' or '.join(secrets)}"}})
    return lambda _: Reply(401, told.encode())


@pytest.mark.slow
def test_api_key_is_redacted_from_provider_errors(asking: CrewHarness, provider: Provider) -> None:
    provider.behaviour = quoting(KEY)

    finished = asking.run(make_crew_job())

    assert provider.keys >= {f"Bearer {KEY}"}
    assert finished.fault is CrewFault.DENIED
    assert f"no access with {SECRET_PLACEHOLDER}" in str(finished.trouble)
    assert KEY not in str(finished.trouble)


@pytest.mark.slow
def test_refusal_names_the_key_variable_that_is_not_set(asking: CrewHarness, provider: Provider, monkeypatch) -> None:
    variables = {"ECOS_LLM": "openai/fake", "ECOS_LLM_BASE_URL": provider.url, "ECOS_LLM_KEY_VARIABLE": "GATEWAY_KEY"}
    model = read_crew_settings(read_variables_with_defaults(variables), variables).model
    monkeypatch.setattr(asking.crew_pool, "_settings", replace(asking.crew_pool._settings, model=model))
    provider.behaviour = quoting("none")

    finished = asking.run(make_crew_job())

    assert "the variable GATEWAY_KEY that ECOS_LLM_KEY_VARIABLE names is unset or empty" in str(finished.trouble)
    assert finished.fault is CrewFault.NO_KEY


@pytest.mark.parametrize("before", range(280, 300))
def test_truncated_error_does_not_end_in_part_of_the_api_key(before: int) -> None:
    error = ValueError("x" * (before - len("ValueError: ")) + KEY)

    told = summarize_error(CrewAIError(describe_error(error)), ModelSettings(key=KEY))

    assert len(told) <= 300
    assert told[before:] == SECRET_PLACEHOLDER[: 300 - before]


@pytest.mark.long
def test_password_in_provider_url_is_sent_as_basic_auth_and_redacted_from_errors(
    homes: CrewHarnessFactory, python: Path, provider: Provider
) -> None:
    provider.behaviour = quoting("s3cret", BASIC, "http://user:s3cret@127.0.0.1")
    address = provider.url.replace("//", "//user:s3cret@")

    finished = homes.build(CrewSettings(python, ModelSettings("openai/fake", address, key=KEY))).run(make_crew_job())

    assert provider.keys == {f"Basic {BASIC}"}
    assert "no access with" in str(finished.trouble)
    assert not [secret for secret in ("s3cret", BASIC) if secret in str(finished.trouble)]


@pytest.mark.long
def test_api_key_is_redacted_from_stored_and_recorded_model_answers(
    homes: CrewHarnessFactory, python: Path, provider: Provider, tmp_path: Path
) -> None:
    def indiscreet(messages: Messages) -> Reply:
        refusal = make_review_answer({}, {"T2": ["W2"]}, f"your key is {KEY}")
        return (
            make_completion_reply(refusal) if identify_agent(messages) == "review" else answer_with_word_model(messages)
        )

    provider.behaviour = indiscreet
    model = ModelSettings("openai/fake", provider.url, key=KEY, record=str(tmp_path / "tape"))
    home = homes.build(CrewSettings(python, model))

    home.run(make_crew_job())
    recorded = [file.read_text("utf-8") for file in (tmp_path / "tape").iterdir()]

    assert f"your key is {SECRET_PLACEHOLDER}" in home.steps[1].answer
    assert len(recorded) == len(home.steps) == 4
    assert not [text for text in (*recorded, *map(str, home.steps)) if KEY in text]
