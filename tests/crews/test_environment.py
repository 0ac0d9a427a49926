"""Tests the isolation of a crew's process: it gets no secret of the bot, contacts only the provider, and runs
the locked CrewAI.
"""

import ast
import json
import os
import re
import subprocess
import sys
from copy import replace
from pathlib import Path

import pytest

import bot
from bot.config.settings import read_settings
from bot.crews.pipe import FORCED_ENVIRONMENT
from bot.crews.settings import CrewSettings, ModelSettings
from bot.record.draft import DraftAuthorKind
from tests.crews.conftest import CrewHarnessFactory
from tests.crews.provider import Provider
from tests.crews.roadmap import make_crew_job

pytestmark = pytest.mark.slow

ROOT = Path(bot.__file__).parent.parent
SECRETS = {
    "ECOS_APP_ID": "1",
    "ECOS_PRIVATE_KEY": "s3cret-pem",
    "ECOS_WEBHOOK_SECRET": "s3cret-hook",
    "GITHUB_TOKEN": "s3cret-github",
    "GH_TOKEN": "s3cret-gh",
    "REDIS_URL": "redis://s3cret",
    "OPENAI_API_KEY": "s3cret-model",
    "OTEL_EXPORTER_OTLP_ENDPOINT": "http://s3cret",
}
LISTENING = """
import json, os, sys

def heard(event, arguments):
    if event in ("socket.connect", "socket.getaddrinfo", "socket.sendto"):
        where = arguments[1] if event != "socket.getaddrinfo" else arguments[0]
        with open({told!r}, "a") as file:
            file.write(json.dumps([event, str(where)]) + "\\n")
        if "127.0.0.1" not in str(where):
            raise OSError("no network in this test")

with open({told!r}, "a") as file:
    file.write(json.dumps(["listening", str(os.getpid())]) + "\\n")
sys.addaudithook(heard)
"""


@pytest.mark.guard
def test_crew_process_inherits_no_secrets_from_the_bot(
    homes: CrewHarnessFactory, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    told, python = tmp_path / "told.json", tmp_path / "python"
    python.write_text(
        f"#!{sys.executable}\nimport json, os\n"
        f"seen = [dict(os.environ), os.getcwd(), os.listdir(), os.listdir(os.environ['HOME']),"
        f" os.listdir(os.environ['PYTHONPATH'])]\n"
        f"open({str(told)!r}, 'w').write(json.dumps(seen))\n"
    )
    python.chmod(0o755)
    environment = {**os.environ, **SECRETS, "ECOS_LLM": "openai/x", "ECOS_CREW_PYTHON": str(python)}
    for name, value in environment.items():
        monkeypatch.setenv(name, value)

    crew_settings = read_settings(environment).crews
    assert crew_settings is not None
    home = homes.build(crew_settings)
    home.run(make_crew_job())
    homes.runner.run(home.crew_pool.close())
    seen, folder, here, home, path = json.loads(told.read_text("utf-8"))

    assert crew_settings.model.key == "s3cret-model"
    assert "s3cret" not in json.dumps(seen)
    assert (seen["CREWAI_DISABLE_TELEMETRY"], seen["PYTHON_DOTENV_DISABLED"]) == ("true", "1")
    assert not [name for name in seen if name.startswith(("GITHUB_", "ECOS_", "REDIS"))]
    assert seen["HOME"] != environment.get("HOME")
    assert (here, home, path) == ([], [], ["ecos_worker"])
    assert not Path(folder).exists(), "its folders were left behind"


def test_crews_library_loads_no_env_file(python: Path, tmp_path: Path) -> None:
    """CrewAI calls ``load_dotenv`` when it is imported."""
    (tmp_path / ".env").write_text("OPENAI_BASE_URL=http://localhost:9/v1\n")
    code = "import dotenv, os; dotenv.load_dotenv(); print('OPENAI_BASE_URL' in os.environ)"

    def is_loaded(environment: dict[str, str]) -> bool:
        return subprocess.check_output([python, "-c", code], cwd=tmp_path, env=environment, text=True) == "True\n"

    assert is_loaded({})
    assert not is_loaded(FORCED_ENVIRONMENT)


def make_socket_auditing_python(python: Path, tmp_path: Path) -> tuple[Path, Path]:
    """Return a wrapper of the interpreter that records all socket use, and the file that it records to."""
    told, wrapped = tmp_path / "told", tmp_path / "python"
    (tmp_path / "ear").mkdir()
    (tmp_path / "ear/sitecustomize.py").write_text(LISTENING.format(told=str(told)))
    wrapped.write_text(f'#!/bin/sh\nPYTHONPATH="$PYTHONPATH:{tmp_path}/ear" exec "{python}" "$@"\n')
    wrapped.chmod(0o755)
    return wrapped, told


@pytest.mark.long
def test_crew_process_connects_to_its_provider_and_to_no_external_host(
    homes: CrewHarnessFactory, python: Path, tmp_path: Path, provider: Provider
) -> None:
    wrapped, told = make_socket_auditing_python(python, tmp_path)
    model = ModelSettings("openai/fake", provider.url, key="k-e-y")
    path = (("PATH", "/usr/bin:/bin"),)

    finished = homes.build(CrewSettings(wrapped, model, environment=path)).run(make_crew_job())
    heard = [json.loads(line) for line in told.read_text("utf-8").splitlines()]

    assert finished.engine is DraftAuthorKind.CREW
    assert [event for event, _ in heard].count("listening") == 1
    port = provider.url.split(":")[2].partition("/")[0]
    others = [(event, where) for event, where in heard[1:] if "127.0.0.1" not in where]
    assert others == []
    assert f"('127.0.0.1', {port})" in {where for event, where in heard if "connect" in event}


@pytest.mark.guard
def test_worker_imports_nothing_of_ecos_and_is_written_for_crewais_python() -> None:
    imported = set()
    for file in (ROOT / "bot/crews/worker").glob("*.py"):
        for node in ast.walk(ast.parse(file.read_text("utf-8"), feature_version=(3, 13))):
            if isinstance(node, ast.Import):
                imported.update(alias.name.partition(".")[0] for alias in node.names)
            elif isinstance(node, ast.ImportFrom) and node.level != 1:
                imported.add((node.module or "..").partition(".")[0])

    assert imported - sys.stdlib_module_names == {"crewai", "httpx", "pydantic", "truststore"}


def test_installed_crewai_version_matches_the_lock_file_and_supported_range(python: Path) -> None:
    """A resolver silently falls back to a CrewAI that is years old if any requirement asks for newer libraries."""
    lock = (ROOT / "bot/crews/locks/crewai.txt").read_text("utf-8")
    locked = re.findall(r"^crewai==([\d.]+)", lock, re.MULTILINE)
    code = "from importlib.metadata import version; print(version('crewai'))"
    installed = subprocess.run([python, "-c", code], capture_output=True, text=True, check=True)
    version = tuple(map(int, installed.stdout.strip().split(".")))

    assert [installed.stdout.strip()] == locked
    assert (1, 15, 30) <= version < (1, 16)


@pytest.mark.long
def test_missing_provider_library_falls_back_to_the_template_and_names_the_provider(
    homes: CrewHarnessFactory, python: Path, tmp_path: Path
) -> None:
    model = ModelSettings("anthropic/claude", "http://127.0.0.1:9", key="k-e-y")
    home = homes.build(replace(CrewSettings(python), model=model))

    finished = home.run(make_crew_job())

    assert finished.engine is DraftAuthorKind.TEMPLATE
    assert "anthropic" in str(finished.trouble).lower()
