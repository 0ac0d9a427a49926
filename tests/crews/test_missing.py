"""Tests the install command that ecos suggests when a model is configured but CrewAI is missing."""

import json
import sys
import tomllib
from dataclasses import replace
from pathlib import Path

import pytest

from bot.crews.install_check import CREW_REQUIREMENTS, build_install_command, check_crewai
from bot.crews.settings import CrewSettings, ModelSettings

WANTED = "'crewai>=1.15.30,<1.16' 'scipy>=1.15,<2'"


def test_suggested_libraries_match_the_crew_extra_in_pyproject():
    project = tomllib.loads((Path(__file__).parents[2] / "pyproject.toml").read_text("utf-8"))

    assert [*CREW_REQUIREMENTS] == project["project"]["optional-dependencies"]["crew"]


@pytest.mark.parametrize(
    ("file", "text", "command"),
    [
        ("pipx_metadata.json", "{}", f"pipx inject ecos {WANTED}"),
        ("pyvenv.cfg", "home = /usr\nuv = 0.9\n", f"uv pip install --python PYTHON {WANTED}"),
        ("pyvenv.cfg", "home = /usr\n", f"PYTHON -m pip install {WANTED}"),
    ],
)
def test_crewai_install_command_fits_pipx_uv_and_pip_installations(tmp_path, file, text, command):
    python = tmp_path / "ecos/bin/python"
    python.parent.mkdir(parents=True)
    (tmp_path / "ecos" / file).write_text(text)

    assert build_install_command(python) == command.replace("PYTHON", str(python))


def test_install_command_for_a_uv_tool_reinstalls_from_the_clone_if_it_exists(tmp_path, monkeypatch):
    tool, clone = tmp_path / "tool", tmp_path / "clone"
    for folder in (clone, metadata := tool / "ecos-0.1.0.dist-info"):
        folder.mkdir(parents=True)
    (metadata / "METADATA").write_text("Name: ecos\n")
    (metadata / "direct_url.json").write_text(json.dumps({"url": clone.as_uri()}))
    (tool / "uv-receipt.toml").touch()
    (tool / "pyvenv.cfg").write_text("uv = 0.9\n")
    monkeypatch.syspath_prepend(tool)
    monkeypatch.setattr(sys, "prefix", str(tool))

    with_clone = build_install_command(tool / "bin/python")
    clone.rmdir()

    version = f"3.{sys.version_info.minor}"
    assert with_clone == f"uv tool install --python {version} 'ecos[crew] @ {clone.as_uri()}'"
    assert build_install_command(tool / "bin/python").startswith("uv pip install --python ")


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
