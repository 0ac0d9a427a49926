"""Tests which gateway ecos finds in the operator's settings of an agent."""

import json
from copy import replace
from pathlib import Path
from typing import Any

import pytest

from bot.runner.gateway.address import Gateway, find_gateway
from bot.toolchains.toolchain import Link
from tests.runner.agents.jobs import add_environment_variables, build_agent_job

ADDRESS = "http://gw.test:4000/v1"
OTHER = "http://other.test/v1"
PROVIDERS = {"house": {"options": {"baseURL": ADDRESS}}, "spare": {"options": {"baseURL": OTHER}}}
KILO = json.dumps({"model": "house/big", "provider": PROVIDERS})
KILO_FILE = ".config/kilo/kilo.json"
CODEX = f'model_provider = "house"\n[model_providers.house]\nbase_url = "{ADDRESS}"\n'


def find(folder: Path, program: str, files: dict[str, str], **profile: Any) -> Gateway | None:
    job = build_agent_job(folder, command=program.split(), **profile)
    for name, text in files.items():
        (path := folder / "home" / name.format(workspace=job.workspace)).parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, "utf-8")
    return find_gateway(job)


@pytest.mark.parametrize(
    ("program", "files", "variables"),
    [
        ("kilo acp", {KILO_FILE: KILO}, {"OPENAI_BASE_URL": OTHER}),
        ("kilo.cmd", {f"{KILO_FILE}c": f"\ufeff// mine\n{KILO[:-1]},}}"}, {}),
        ("kilo", {KILO_FILE: KILO.replace(ADDRESS, "{env:HOUSE}")}, {"HOUSE": ADDRESS}),
        ("kilo", {KILO_FILE: KILO.replace("house/", "spare/"), "k.json": KILO}, {"KILO_CONFIG": "~/k.json"}),
        ("kilo", {KILO_FILE: json.dumps({"enabled_providers": ["house"], "provider": PROVIDERS})}, {}),
        ("opencode", {".config/opencode/opencode.json": KILO}, {}),
        ("codex", {".codex/config.toml": CODEX}, {"OPENAI_BASE_URL": OTHER}),
        (
            "codex -c model_provider=openai",
            {".codex/config.toml": CODEX.replace("gw", "x")},
            {"OPENAI_BASE_URL": ADDRESS},
        ),
        ("goose", {".config/goose/config.yaml": f"GOOSE_PROVIDER: openai\nOPENAI_HOST: {ADDRESS}"}, {}),
        ("qwen", {".qwen/.env": f'export OPENAI_BASE_URL="{ADDRESS}"'}, {}),
        ("gemini", {}, {"GOOGLE_GEMINI_BASE_URL": ADDRESS}),
        ("claude", {".claude/settings.json": json.dumps({"env": {"ANTHROPIC_BASE_URL": ADDRESS}})}, {}),
        ("aider", {".aider.conf.yml": f"model: openai/big\nopenai-api-base: {ADDRESS}"}, {}),
        ("mine", {KILO_FILE: KILO.replace("gw", "x")}, {"OPENAI_BASE_URL": f"{ADDRESS}/"}),
        ("mine", {}, {"OPENAI_BASE_URL": "http://me:secret@gw.test:4000/v1?key=secret#secret"}),
    ],
)
def test_settings_of_the_operator_name_the_gateway(
    tmp_path: Path, program: str, files: dict[str, str], variables: dict[str, str]
) -> None:
    gateway = find(tmp_path, program, files, environment=variables)
    assert gateway
    assert (str(gateway.url), gateway.name, gateway.proxy) == (f"{ADDRESS}/models", "gw.test:4000", None)


@pytest.mark.parametrize(
    ("program", "files", "profile"),
    [
        ("kilo", {KILO_FILE: json.dumps({"provider": PROVIDERS})}, {}),
        ("kilo", {KILO_FILE: KILO.replace("house/", "kilo/")}, {}),
        ("kilo", {KILO_FILE: "{"}, {}),
        ("kilo", {KILO_FILE: '{"model": 1, "provider": [{}]}'}, {}),
        ("kilo", {KILO_FILE: KILO}, {"wrapper": ["docker", "run", "image"]}),
        ("kilo", {"{workspace}/kilo.json": KILO}, {}),
        ("kilo", {"{workspace}/kilo.json": KILO}, {"environment": {"KILO_CONFIG": "{workspace}/kilo.json"}}),
        ("kilo", {KILO_FILE: KILO}, {"environment": {"HTTP_PROXY": "http://me:secret@proxy.test"}}),
        ("mine", {}, {"environment": {"OPENAI_BASE_URL": ADDRESS, "ANTHROPIC_BASE_URL": OTHER}}),
        ("mine", {}, {"environment": {"OPENAI_BASE_URL": "file:///v1"}}),
        ("mine", {}, {"environment": {"OPENAI_BASE_URL": "http://gw.test:99999"}}),
        ("mine", {}, {"environment": {"OPENAI_BASE_URL": "http://me:12/34@gw.test"}}),
    ],
)
def test_doubtful_or_foreign_settings_name_no_gateway(
    tmp_path: Path, program: str, files: dict[str, str], profile: dict[str, Any]
) -> None:
    assert find(tmp_path, program, files, **profile) is None


def test_variable_that_the_agent_does_not_get_from_the_operator_names_no_gateway(tmp_path: Path) -> None:
    job = build_agent_job(tmp_path, command=["mine"])
    assert find_gateway(add_environment_variables(job, OPENAI_BASE_URL=ADDRESS)) is None
    assert find_gateway(replace(job, link=Link(variables=(("OPENAI_BASE_URL", ADDRESS),)))) is None


@pytest.mark.parametrize(
    ("exempt", "proxy"),
    [("", "http://proxy.test"), ("w.test", "http://proxy.test"), ("a, .test", "None"), ("*", "None")],
)
def test_probe_takes_the_proxy_of_the_agent(tmp_path: Path, exempt: str, proxy: str) -> None:
    variables = {"HTTP_PROXY": "proxy.test", "NO_PROXY": exempt or "none"}
    gateway = find(tmp_path, "kilo", {KILO_FILE: KILO}, environment=variables)
    assert gateway
    assert str(gateway.proxy) == proxy
