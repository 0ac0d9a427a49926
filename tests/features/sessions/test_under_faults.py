"""``make test-sessions``: runs ``tests/faults/sessions.py``. Only namespaces allow it to cut links."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.end_to_end.process import ROOT
from tests.faults.editors import PACKAGES
from tests.faults.machines import UNSHARE, obstacle

SEED = os.environ.get("SEED", "1")
pytestmark = pytest.mark.long


def played(folder: Path, setting: str, *bugs: str) -> subprocess.CompletedProcess[str]:
    if not (PACKAGES / "y-websocket").exists():
        pytest.skip("no other clients here: make clients")
    before = UNSHARE if setting == "namespaces" else ()
    if before and (why := obstacle()):
        pytest.skip(why)
    command = (*before, sys.executable, "-m", "tests.faults.sessions", folder, setting, SEED, *bugs)
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("setting", ["loopback", "namespaces"])
def test_all_end_equal_and_no_edit_is_missing(
    setting: str, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    done = played(tmp_path, setting)

    assert done.returncode == 0, done.stderr
    request.node.user_properties.append((f"sessions, {setting}, seed {SEED}", done.stdout.strip()))


def test_a_planted_bug_is_found(tmp_path: Path) -> None:
    assert "AssertionError: copies differ" in played(tmp_path, "loopback", "asks no editor").stderr
