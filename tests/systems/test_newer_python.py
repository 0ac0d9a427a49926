"""The search for an interpreter that can parse a project's Python."""

import asyncio
import os
import sys
import venv
from pathlib import Path

import pytest

from bot.runner.testing.newer_python import NewerPythonFinder

OWN_VERSION = sys.version_info.minor


@pytest.fixture
def project(tmp_path, monkeypatch):
    """A folder with a virtual environment, which is all that the PATH has."""
    venv.create(tmp_path / "project/.venv", symlinks=os.name != "nt")
    monkeypatch.setenv("PATH", str(tmp_path / "project/.venv" / ("Scripts" if os.name == "nt" else "bin")))
    return tmp_path / "project"


def find(minor_version):
    return asyncio.run(NewerPythonFinder().find(minor_version))


def test_installed_interpreter_parses_a_file_and_does_not_run_it(project: Path):
    python = find(OWN_VERSION)
    trace = project / "trace"

    assert asyncio.run(python.find_fault(f"open({str(trace)!r}, 'w').write('été')\n", 60)) is None
    assert not trace.exists()
    fault = asyncio.run(python.find_fault("a = 'é'\nb = (\n", 60))
    assert (fault.line, fault.message) == (2, f"'(' was never closed (Python 3.{OWN_VERSION})")


@pytest.mark.usefixtures("project")
def test_older_interpreter_does_not_fit():
    assert find(OWN_VERSION + 1) is None


@pytest.mark.guard
def test_interpreter_of_the_checkout_in_which_ecos_was_started_is_not_used(project: Path, monkeypatch):
    (project / ".git").mkdir()
    (project / "src").mkdir()
    monkeypatch.chdir(project / "src")

    assert find(OWN_VERSION) is None
