"""A private library and the app that pins it go from a sentence to their merges, with real uv and npm."""

import json
import os
import re
import shutil
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

import httpx2
import pytest

from bot.system.terminal import WINDOWS
from tests.end_to_end.text_browser import TextBrowser
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.npm import NpmGitKit
from tests.toolchains.kits.uv import UvGitKit

PLAN = "noor/lib#1"


def commit_all(kit, folder):
    """Make ``folder`` a repository with one commit, and return that commit."""
    kit.run(folder, "git", "init", "--quiet")
    kit.run(folder, "git", "add", ".")
    kit.run(folder, "git", "-c", "user.name=Noor", "-c", "user.email=noor@example.org", "commit", "-qm", "Begin")
    return kit.run(folder, "git", "rev-parse", "HEAD").strip()


def write_clones(kit, folder):
    """Make the repositories ``lib`` and ``app`` in ``folder``, and return their paths."""
    library = folder / "lib"
    app = folder / "app"
    kit.write_library(library)
    kit.write_app(app, library.as_uri(), commit_all(kit, library))
    commit_all(kit, app)
    return str(library), str(app)


def install_agent(user, kit):
    """Put the agent ``scribe`` on the user's PATH. On Windows it is a batch file, as each that npm installs."""
    folder = user.folder / "my tools"
    profile = {
        "command": ["scribe", "acp"],
        "acp": True,
        "setup": kit.setup,
        "test": kit.test,
        "environment": {"PYTHON": sys.executable},
        "variables": sorted(kit.environment.keys() - {"PATH"}),
    }
    files = {
        "scribe": '#!/bin/sh\nexec "$PYTHON" "$0.py" "$@"\n',
        "scribe.cmd": '@"%PYTHON%" "%~dp0scribe.py" %*\r\n',
        "changes.json": json.dumps({"noor/lib": kit.library_change, "noor/app": kit.app_change}),
        "ecos/profiles.yml": json.dumps({"scribe": profile}),
    }
    write_files(folder, files)
    shutil.copy(Path(__file__).with_name("acp_agent.py"), folder / "scribe.py")
    (folder / "scribe").chmod(0o755)
    user.environment["PATH"] += f"{os.pathsep}{folder}"
    user.environment["APPDATA" if WINDOWS else "XDG_CONFIG_HOME"] = str(folder)


def turn_merging_on(dashboard):
    with httpx2.Client(follow_redirects=True, trust_env=False, timeout=None) as client:
        browser = TextBrowser(client)
        browser.open(dashboard)
        for button in ("Review the pull requests", "Merge", "Turn merging on"):
            browser.press(button)


def check_out_and_test(user, kit, name):
    """Check the plan out into the folder ``name``, and assert that the app is changed and passes its tests."""
    user.run("checkout", PLAN, name, "--yes")
    app = user.folder / name / "app"
    assert {path: (app / path).read_text("utf-8") for path in kit.app_change} == kit.app_change
    for command in kit.test:
        kit.run(app, *command)


@pytest.mark.long
@pytest.mark.parametrize(
    ("kit_type", "lock_file"), [(UvGitKit, "uv.lock"), (NpmGitKit, "package-lock.json")], ids=["uv", "npm"]
)
def test_work_of_acp_agent_is_checked_out_and_merged_with_a_moved_pin(user, tmp_path, kit_type, lock_file):
    kit = user.stack.enter_context(kit_type(tmp_path / "kit"))
    user.environment |= kit.environment | {"ECOS_REVIEWER": "none"}
    clones = write_clones(kit, tmp_path / "mes dépôts")
    install_agent(user, kit)
    # The practice keeps its workspaces there. Below tmp_path, they would be too long for Windows.
    temporary = user.stack.enter_context(TemporaryDirectory(prefix="l'été ", ignore_cleanup_errors=True))
    user.environment |= dict.fromkeys(("TMPDIR", "TEMP", "TMP"), temporary)
    practice = user.start("sandbox", "--up", *clones, "--agent", "scribe", "--port", "0")
    dashboard = practice.wait_for_word_after("Dashboard:")
    assert "noor/app got a commit" in practice.output

    assert "Payer à deux" in user.run("split", "Moitié prix dans noor/lib et noor/app", "--agent", "scribe", "--yes")
    user.run("approve", "--together")
    outcome = practice.until(lambda: re.search(r"opened noor/app#2|exited with|attempt 2|cannot", practice.output))
    assert outcome[0].startswith("opened"), "".join(log.read_text("utf-8") for log in Path(temporary).rglob("*.log"))
    check_out_and_test(user, kit, "before")

    turn_merging_on(dashboard)
    assert "Merged 2 of 2" in user.run("merge", PLAN, "--yes")

    check_out_and_test(user, kit, "after")
    merged_commit = kit.run(user.folder / "after/lib", "git", "rev-parse", "origin/main").strip()
    assert merged_commit in (user.folder / "after/app" / lock_file).read_text("utf-8")
    assert practice.stop() == 0
    assert "Traceback" not in practice.output
