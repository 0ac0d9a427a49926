"""Tests the install command that ecos suggests when a model is configured but CrewAI is missing."""

import json
import re
import tomllib
from dataclasses import replace
from pathlib import Path

import pytest

from bot.crews.install_check import (
    CREW_REQUIREMENTS,
    SERVICE_FOLDER,
    Installation,
    advise_installing_crewai,
    check_crewai,
    inspect_own_installation,
)
from bot.crews.settings import CrewSettings, ModelSettings

ROOT = Path(__file__).parents[2]
WANTED = "'crewai>=1.15.30,<1.16' 'scipy>=1.15,<2'"


def test_suggested_libraries_match_the_crew_extra_in_pyproject():
    project = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))
    *installable, _refusal = project["project"]["optional-dependencies"]["crew"]

    assert [*CREW_REQUIREMENTS] == [requirement.partition(";")[0] for requirement in installable]


def make_installation(folder: Path, marker: str, minor: int) -> Installation:
    """Return an installation in ``folder`` on Python 3.``minor``. ``marker`` is ``FILE`` or ``FILE:TEXT`` in it."""
    name, _, text = marker.partition(":")
    for file in (folder / "bin/python", folder / name):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
    return Installation(folder, folder / "bin/python", (3, minor), source="file:///clone")


def read_command(advice: str) -> str:
    (command,) = re.findall("`(.*?)`", advice)
    return command


@pytest.mark.parametrize(
    ("marker", "minor", "command"),
    [
        ("uv-receipt.toml", 11, "uv tool install --python 3.11 'ecos[crew] @ file:///clone'"),
        ("uv-receipt.toml", 15, "uv tool install --python 3.13 'ecos[crew] @ file:///clone'"),
        ("pipx_metadata.json", 13, f"pipx inject .venv {WANTED}"),
        (
            "pipx_metadata.json",
            14,
            f"pipx reinstall --python 3.13 .venv && pipx inject .venv {WANTED}",
        ),
        ("pyvenv.cfg:uv = 0.9", 13, f"uv pip install --python TOP/.venv/bin/python {WANTED}"),
        (
            "pyvenv.cfg:uv = 0.9",
            15,
            (
                "uv venv --clear --python 3.13 TOP/.venv-crew && "
                f"uv pip install --python TOP/.venv-crew/bin/python {WANTED}"
            ),
        ),
        ("pyvenv.cfg:home = /usr", 13, f"TOP/.venv/bin/python -m pip install {WANTED}"),
        (
            "pyvenv.cfg:home = /usr",
            14,
            f"python3.13 -m venv --clear TOP/.venv-crew && TOP/.venv-crew/bin/python -m pip install {WANTED}",
        ),
        ("include/Python.h", 15, "uv tool install --python 3.13 'ecos[crew] @ file:///clone'"),
        ("../requirements/crew.txt", 11, "make -C TOP setup"),
        ("../requirements/crew.txt", 15, "make -C TOP setup"),
        ("built-as-image", 13, "docker build -f Containerfile --build-arg CREWS=yes -t ecos ."),
    ],
)
def test_crewai_install_command_fits_the_installation_and_its_python(tmp_path, marker, minor, command):
    installation = make_installation(tmp_path / ".venv", marker, minor)

    for python in (installation.python, tmp_path / ".venv-crew/bin/python"):
        assert read_command(advise_installing_crewai(python, installation)) == command.replace("TOP", str(tmp_path))


def test_crewai_install_command_of_the_service_is_that_of_its_guide():
    installation = Installation(SERVICE_FOLDER, SERVICE_FOLDER / "bin/python", (3, 15))

    advice = advise_installing_crewai(installation.python, installation)

    assert advice.startswith("install Python 3.13 if you lack it")
    assert read_command(advice).replace(" && ", "\n") in (ROOT / "docs/reference/running.md").read_text("utf-8")


def test_new_uv_tool_keeps_the_bus_and_needs_a_clone_if_its_source_is_gone(tmp_path):
    installation = replace(make_installation(tmp_path, "uv-receipt.toml", 15), source=None, has_bus=True)

    advice = advise_installing_crewai(installation.python, installation)

    assert "`uv tool install --python 3.13 '.[crew,bus]'` in a clone of ecos" in advice


def test_source_of_the_installation_is_its_clone_while_that_exists(tmp_path, monkeypatch):
    tool, clone = tmp_path / "tool", tmp_path / "clone"
    for folder in (clone, metadata := tool / "ecos-0.1.0.dist-info"):
        folder.mkdir(parents=True)
    (metadata / "METADATA").write_text("Name: ecos\n")
    (metadata / "direct_url.json").write_text(json.dumps({"url": clone.as_uri()}))
    monkeypatch.syspath_prepend(tool)

    assert inspect_own_installation().source == clone.as_uri()
    clone.rmdir()
    assert inspect_own_installation().source is None


def test_crewai_is_never_advised_for_a_configured_interpreter_that_is_too_new(tmp_path):
    installation = make_installation(tmp_path / "ecos", "uv-receipt.toml", 15)
    python = tmp_path / "python"
    python.write_text("#!/bin/sh\necho Python 3.14.0\n")
    python.chmod(0o755)

    advice = advise_installing_crewai(python, installation)

    assert advice.startswith("unset ECOS_CREW_PYTHON, since crews need Python 3.13")
    assert read_command(advice).startswith("uv tool install --python 3.13 ")


def test_missing_crewai_is_reported_only_when_a_model_is_configured(tmp_path):
    python = tmp_path / "python"
    without_model = CrewSettings(python)
    with_model = replace(without_model, model=ModelSettings("openai/any"))
    assert check_crewai(without_model) is None
    assert "ECOS_CREW_PYTHON names no interpreter" in check_crewai(with_model)

    python.write_text("#!/bin/sh\nexit 1\n")
    python.chmod(0o755)
    assert f"run `{python} -m pip install {WANTED}`" in check_crewai(with_model)

    python.write_text("#!/bin/sh\n")
    assert check_crewai(with_model) is None
