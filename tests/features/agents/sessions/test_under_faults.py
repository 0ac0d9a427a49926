"""``make test-sessions``: runs ``tests/faults/sessions.py``. Only namespaces allow it to cut links."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.end_to_end.process import ROOT
from tests.faults.editors import PACKAGES
from tests.faults.machines import UNSHARE, explain_missing_namespaces

SEED = os.environ.get("SEED", "1")


def played(folder: Path, setting: str, *bugs: str) -> subprocess.CompletedProcess[str]:
    if not (PACKAGES / "y-websocket").exists():
        pytest.skip("no other clients here: make clients")
    before = UNSHARE if setting == "namespaces" else ()
    if before and (why := explain_missing_namespaces()):
        pytest.skip(why)
    command = (*before, sys.executable, "-m", "tests.faults.sessions", folder, setting, SEED, *bugs)
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)


@pytest.mark.long
@pytest.mark.parametrize("setting", ["loopback", "namespaces"])
def test_session_copies_converge_under_faults_without_losing_an_edit(
    setting: str, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    done = played(tmp_path, setting)

    assert done.returncode == 0, done.stderr
    request.node.user_properties.append((f"sessions, {setting}, seed {SEED}", done.stdout.strip()))


@pytest.mark.long
def test_session_fault_run_detects_an_injected_bug(tmp_path: Path) -> None:
    assert "AssertionError: copies differ" in played(tmp_path, "loopback", "asks no editor").stderr
