"""The runner of a revert is killed again and again, each time at a later call of git."""

import os
import shlex
import shutil
import signal
import sys
from itertools import count

import pytest

from bot.record.reverts import REVERT_PROFILE
from tests.runner.reverts.harness import (
    APP_REVERT_PULL,
    LIBRARY_REVERT_PULL,
    REPOSITORIES,
    REVERT_PLAN,
    open_merged_plan,
)

pytestmark = [
    pytest.mark.slow,
    pytest.mark.anyio,
    pytest.mark.skipif(sys.platform == "win32", reason="its git is a shell script"),
]


def write_killing_git(folder):
    """Write a ``git`` that kills the process ``pid`` once it has been called as often as ``limit`` says."""
    folder.mkdir()
    script = f"""#!/bin/sh
{shlex.quote(shutil.which("git"))} "$@"
code=$?
folder={shlex.quote(str(folder))}
echo >> "$folder/calls"
if [ "$(wc -l < "$folder/calls")" -ge "$(cat "$folder/limit")" ]; then kill -9 "$(cat "$folder/pid")"; fi
exit $code
"""
    (folder / "git").write_text(script)
    (folder / "git").chmod(0o755)


@pytest.mark.parametrize("stride", [40, pytest.param(3, marks=pytest.mark.long)])
async def test_killed_runner_opens_each_pull_request_once_with_one_commit(tmp_path, stride):
    async with open_merged_plan(tmp_path) as merged:
        lab = merged.lab
        kit = merged.plan.kit
        lab.profiles = {REVERT_PROFILE: {"setup": kit.setup, "test": kit.test}}
        programs = tmp_path / "programs"
        write_killing_git(programs)
        path = f"{programs}{os.pathsep}{os.environ['PATH']}"
        await merged.request_revert()

        for kills in count():
            (programs / "calls").write_text("")
            (programs / "limit").write_text(str((kills + 1) * stride))
            async with lab.runner("--once", agent=REVERT_PROFILE, PATH=path) as runner:
                (programs / "pid").write_text(str(runner.process.pid))
                await lab.until(lambda runner=runner: runner.ended)
            if runner.process.returncode != -signal.SIGKILL:
                break

        assert (runner.process.returncode, kills > 1) == (0, True), runner.errors.read_text()
        await lab.stage.rest()
        for name, pull in zip(REPOSITORIES, (LIBRARY_REVERT_PULL, APP_REVERT_PULL), strict=True):
            assert merged.plan.run_git(name, "rev-list", "--count", merged.plan.get_branch(pull).head, "^main") == "1"
        await merged.plan.request_merge(REVERT_PLAN)
        await merged.finish_merge()
        assert [merged.list_changes(name) for name in REPOSITORIES] == [[], []]
        assert merged.count_agent_starts() == 2
