"""Tests that the crews' environment variables become settings, or an error that names the variable."""

import os
from copy import replace
from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.config.crews import BUDGET_VARIABLES, read_crew_settings
from bot.config.variables import read_variables_with_defaults
from bot.crews.settings import UNBOUNDED, CrewSettings, TokenPrice
from bot.record.draft import ModelUsage


def crew_settings(environment: dict[str, str]) -> CrewSettings:
    return read_crew_settings(read_variables_with_defaults(environment), environment)


def test_crew_settings_use_default_model_and_interpreter_when_unconfigured() -> None:
    read = crew_settings({"PATH": "/bin", "GITHUB_TOKEN": "s"})

    defaults = CrewSettings(None, environment=(("PATH", "/bin"),))
    assert replace(read, split_run=None, split_deadline=None) == defaults


def test_llm_provider_key_price_and_budgets_are_read_from_the_environment(tmp_path: Path) -> None:
    key = tmp_path / "key"
    key.write_text("s3cret\n")

    read = crew_settings(
        {
            "ECOS_LLM": "openai/some-model",
            "ECOS_LLM_BASE_URL": "http://127.0.0.1:8080/v1",
            "ECOS_LLM_KEY_FILE": str(key),
            "ECOS_LLM_PRICE": "2.50/10",
            "ECOS_LLM_RUN_BUDGET": "calls=9 tokens=8 seconds=7 dollars=0.5",
            "ECOS_CREW_PYTHON": "/opt/crew/bin/python",
            "ECOS_CREW_DEADLINE": "60",
        }
    )

    assert read.model.price == TokenPrice(2_500_000, 10_000_000)
    assert (read.model.name, read.model.key) == ("openai/some-model", "s3cret")
    assert "s3cret" not in repr(read)
    assert read.run == ModelUsage(9, 8, 7_000, 500_000)
    assert read.day.micros == UNBOUNDED
    assert (read.python, read.deadline) == (Path("/opt/crew/bin/python"), 60_000)


def test_llm_key_falls_back_to_the_providers_api_key_variable() -> None:
    keys = {"ANTHROPIC_API_KEY": "a", "OPENAI_API_KEY": "o"}

    assert crew_settings({"ECOS_LLM": "anthropic/some-model", **keys}).model.key == "a"
    assert crew_settings({"ECOS_LLM": "openai/some-model", **keys}).model.key == "o"
    assert crew_settings(keys).model.key is None


@pytest.mark.parametrize(
    ("provider", "address", "is_sent"),
    [
        ("openai", "https://api.openai.com/v1", True),
        ("openai", "https://EU.api.openai.com:443/v1", True),
        ("openai", "http://api.openai.com/v1", False),
        ("openai", "http://localhost:4000/v1", False),
        ("openai", "https://api.openai.com.example.org/v1", False),
        ("openai", "https://api.openai.com@example.org/v1", False),
        ("openai", "https://example.org/api.openai.com", False),
        ("openai", "https://openrouter.ai/api/v1", False),
        ("openrouter", "https://openrouter.ai/api/v1", True),
        ("openrouter", "https://notopenrouter.ai/api/v1", False),
        ("anthropic", "https://gateway.example.org", False),
        ("google", "https://generativelanguage.googleapis.com/v1beta/openai", True),
        ("azure", "https://mine.openai.azure.com", True),
        ("azure", "https://proxy.example.org", False),
        ("ollama", "http://colleague:11434", False),
        ("together_ai", "https://gateway.example.org", False),
        ("hosted_vllm", "http://localhost:8000/v1", True),
    ],
)
def test_providers_key_goes_to_another_address_only_if_it_is_named(provider: str, address: str, is_sent: bool) -> None:
    variable = f"{provider.upper()}_API_KEY"
    given = {"ECOS_LLM": f"{provider}/some-model", "ECOS_LLM_BASE_URL": address, variable: "s3cret"}

    assert crew_settings(given).model.key == ("s3cret" if is_sent else None)
    assert crew_settings({**given, "ECOS_LLM_KEY_VARIABLE": variable}).model.key == "s3cret"


@pytest.mark.parametrize(
    ("environment", "told"),
    [
        ({"ECOS_LLM": "gpt"}, "ECOS_LLM is 'gpt'"),
        ({"ECOS_LLM": "openai/"}, "ECOS_LLM is"),
        ({"ECOS_LLM_KEY_FILE": "/nowhere/key"}, "give the path of the file with the provider's key"),
        ({"ECOS_LLM_KEY_FILE": __file__}, "holds more than one word: put the provider's key there"),
        ({"ECOS_LLM_KEY_FILE": os.devnull}, "is empty: put the provider's key there"),
        ({"ECOS_LLM_PRICE": "cheap"}, "ECOS_LLM_PRICE: 'cheap'"),
        ({"ECOS_LLM_PRICE": "0.0000001"}, "ECOS_LLM_PRICE"),
        ({"ECOS_LLM_RUN_BUDGET": "calls=1 calls=2"}, "each once"),
        ({"ECOS_LLM_RUN_BUDGET": "dollars"}, "ECOS_LLM_RUN_BUDGET"),
        ({"ECOS_LLM": "openai/x", "ECOS_LLM_RUN_BUDGET": "dollars=4"}, "ECOS_LLM_PRICE is not set"),
        ({"ECOS_LLM_RUN_BUDGET": "calls=1 tokens=2 seconds=3 euros=4"}, "ECOS_LLM_RUN_BUDGET"),
        ({"ECOS_LLM_DAY_BUDGET": "calls=-1 tokens=2 seconds=3"}, "ECOS_LLM_DAY_BUDGET"),
        ({"ECOS_CREW_DEADLINE": "0"}, "ECOS_CREW_DEADLINE"),
        ({"ECOS_LLM_RECORD": "a", "ECOS_LLM_REPLAY": "b"}, "keep one"),
        (
            {"ECOS_LLM": "openai/x", "ECOS_LLM_DAY_BUDGET": "calls=1 tokens=2 seconds=3 dollars=4"},
            "ECOS_LLM_PRICE is not set",
        ),
    ],
)
def test_invalid_crew_setting_raises_an_error_naming_the_problem(environment: dict[str, str], told: str) -> None:
    with pytest.raises(Misconfigured) as refused:
        crew_settings(environment)

    assert told in str(refused.value)


PRICED_MODEL = {"ECOS_LLM": "openai/x", "ECOS_LLM_PRICE": "1/2"}


@pytest.mark.parametrize("others", [{}, {"ECOS_LLM_READS_CODE": "true"}, {"ECOS_LLM_TIMEOUT": "600"}])
@pytest.mark.parametrize(
    ("budget", "named"),
    [
        ("dollars=0.50", {"micros": 500_000}),
        ("calls=0", {"calls": 0}),
        ("seconds=7 tokens=8", {"millis": 7_000, "tokens": 8}),
        ("calls=24 tokens=200000 seconds=300", {"calls": 24, "tokens": 200_000, "millis": 300_000}),
    ],
)
def test_budget_limits_what_it_names_and_keeps_the_other_defaults_also_for_a_split(
    others: dict[str, str], budget: str, named: dict[str, int]
) -> None:
    defaults = crew_settings(PRICED_MODEL | others)

    read = crew_settings(PRICED_MODEL | others | {"ECOS_LLM_RUN_BUDGET": budget, "ECOS_LLM_DAY_BUDGET": budget})

    assert read.run == replace(defaults.run, **named)
    assert read.split_run == replace(defaults.split_run, **named)
    assert read.day == replace(defaults.day, **named)


def test_documented_default_budgets_are_those_in_force() -> None:
    documented = {name: read_variables_with_defaults({})[name] for name in BUDGET_VARIABLES}

    read, defaults = crew_settings(documented), crew_settings({})

    assert (read.run, read.day) == (defaults.run, defaults.day)
