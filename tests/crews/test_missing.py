"""A model is set and CrewAI is missing: the one command that adds it."""

import json
import sys
import tomllib
from dataclasses import replace
from pathlib import Path

import pytest

from bot.crews.missing import CREW_REQUIREMENTS, build_install_command, check_crewai
from bot.crews.settings import CrewSettings, ModelSettings

WANTED = "'crewai>=1.15.30,<1.16' 'scipy>=1.15,<2'"


def test_the_libraries_are_those_of_the_extra():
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
def test_each_kind_of_installation_has_its_command(tmp_path, file, text, command):
    python = tmp_path / "ecos/bin/python"
    python.parent.mkdir(parents=True)
    (tmp_path / "ecos" / file).write_text(text)

    assert build_install_command(python) == command.replace("PYTHON", str(python))


def test_a_uv_tool_is_installed_again_from_its_clone_while_that_exists(tmp_path, monkeypatch):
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


def test_only_a_model_needs_crewai(tmp_path):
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
