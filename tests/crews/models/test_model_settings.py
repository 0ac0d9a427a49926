"""Model settings: the URL that each provider is called at, and the limits of a call. No request is sent."""

import pytest

from bot.basics.errors import Misconfigured
from bot.config.crews import read_crew_settings
from bot.config.variables import read_variables_with_defaults
from bot.crews.llm.providers import resolve_model_route
from bot.crews.settings import CrewSettings

PROXY = "http://127.0.0.1:8080/v1"


def settings(**given: str) -> CrewSettings:
    return read_crew_settings(read_variables_with_defaults(given), given)


@pytest.mark.parametrize(
    ("given", "used"),
    [
        ("https://acme.test", "https://acme.test/openai/v1"),
        ("https://acme.test/openai/v1", "https://acme.test/openai/v1"),
        ("https://acme.test/eu/openai/deployments/small", "https://acme.test/eu/openai/v1"),
        (PROXY, PROXY),
    ],
)
def test_azure_base_url_resolves_to_the_openai_compatible_endpoint(given: str, used: str) -> None:
    way = resolve_model_route(settings(ECOS_LLM="azure/small", ECOS_LLM_BASE_URL=given).model)

    assert (way.model, way.provider, way.base_url) == ("small", "openai", used)


@pytest.mark.parametrize(
    ("given", "used"),
    [
        ("http://gateway.test/v1", "http://gateway.test:80/v1"),
        ("http://me:pw@[::1]/v1", "http://me:pw@[::1]:80/v1"),
        ("https://gateway.test/v1", "https://gateway.test/v1"),
        (PROXY, PROXY),
    ],
)
def test_ollama_http_base_url_without_a_port_gets_port_80(given: str, used: str) -> None:
    """Without a port, CrewAI would take 11434, and pass a proxy in front of Ollama."""
    assert resolve_model_route(settings(ECOS_LLM="ollama/small", ECOS_LLM_BASE_URL=given).model).base_url == used


@pytest.mark.parametrize(
    ("given", "error"),
    [
        ({"ECOS_LLM": "azure/small"}, "azure/ needs ECOS_LLM_BASE_URL"),
        ({"ECOS_LLM": "aws/a.b", "ECOS_LLM_BASE_URL": PROXY}, "would ignore ECOS_LLM_BASE_URL"),
        ({"ECOS_LLM_CONTEXT": "8k"}, "ECOS_LLM_CONTEXT is '8k': give a whole number from 2048"),
        ({"ECOS_LLM_TIMEOUT": "0"}, "ECOS_LLM_TIMEOUT is '0'"),
        ({"ECOS_LLM_ANSWER_TOKENS": "-1"}, "ECOS_LLM_ANSWER_TOKENS is '-1'"),
    ],
)
def test_invalid_model_settings_are_rejected(given: dict[str, str], error: str) -> None:
    with pytest.raises(Misconfigured, match=error):
        settings(**given)


def test_default_crew_deadline_and_time_budget_scale_with_the_model_timeout() -> None:
    slow = settings(ECOS_LLM_TIMEOUT="600", ECOS_LLM_CONTEXT="8192", ECOS_LLM_ANSWER_TOKENS="500")
    bounded = settings(
        ECOS_LLM_TIMEOUT="600", ECOS_CREW_DEADLINE="180", ECOS_LLM_RUN_BUDGET="calls=24 tokens=200000 seconds=300"
    )

    assert (slow.model.timeout, slow.model.context, slow.model.answer_tokens) == (600_000, 8192, 500)
    assert (slow.deadline, slow.run.millis) == (1_800_000, 3_000_000)
    assert (bounded.deadline, bounded.run.millis) == (180_000, 300_000)
    assert settings(ECOS_LLM_TIMEOUT="5").deadline == settings().deadline


def test_split_defaults_to_more_time_and_gets_more_tokens_only_when_reading_code() -> None:
    blind, reading = settings(), settings(ECOS_LLM_READS_CODE="true")
    bounded = settings(ECOS_CREW_DEADLINE="180", ECOS_LLM_RUN_BUDGET="calls=9 tokens=9000 seconds=90")

    assert (blind.deadline, blind.split_deadline) == (180_000, 1_800_000)
    assert (blind.split_run.tokens, blind.split_run.millis) == (blind.run.tokens, 1_800_000)
    assert (reading.run.tokens, reading.split_run.tokens) == (200_000, 1_000_000)
    assert (bounded.split_run, bounded.split_deadline) == (bounded.run, None)
