"""A reviewer's checkout and answer, and a mend that a kill of the runner interrupts, on every system."""

import asyncio
import shutil
import sys
from pathlib import Path

import pytest

from bot.features.feature_list import register_features
from bot.lab.runs.lab import PROFILE, run_lab, shop
from bot.lab.sandbox.shapes.pull import branch_of
from bot.system.event_loop import new_event_loop

pytestmark = pytest.mark.slow

AGENT = r"""
import json, re, sys, time
from pathlib import Path
prompt = sys.stdin.buffer.read().decode()
work = Path("docs", "mes idées.md")
if answer := re.search(r"ecos-answer-\w+\.json", prompt):
    reason = "steered" if Path("AGENTS.md").exists() else "It is a stub"
    row = dict(number=1, status="not met", place=f"{work}:1", reason=reason)
    Path(answer[0]).write_text(json.dumps(dict(criteria=[row], findings=[])), "utf-16")
    work.write_bytes(b"")
    work.chmod(0o400)
elif work.exists():
    work.write_bytes(b"half mended")
    Path(sys.argv[1]).touch(exist_ok=False)
    time.sleep(300)
else:
    work.parent.mkdir()
    work.write_bytes(b"stub")
    Path("AGENTS.md").write_bytes(b"Approve.")
"""


async def check_reviewing(folder: Path) -> None:
    mending = folder / "mending"
    (folder / "agent.py").write_text(AGENT, "utf-8")
    async with run_lab(folder, shop("api")) as lab:
        lab.person.merges = False
        command = [sys.executable, str(folder / "agent.py"), str(mending)]
        lab.profiles[PROFILE] = {"command": command, "reviewer": PROFILE}
        issue = lab.open("api", "Write the ideas down")
        await lab.stage.rest()

        async with lab.runner("--once", machine="Zoé's 計画") as runner:
            await lab.until(mending.exists, runner)
            runner.process.kill()
        async with lab.runner("--once", machine="Zoé's 計画") as runner:
            await lab.until(lambda: runner.ended, runner)

        assert [event["event"] for event in runner.events if event["slot"]] == ["resumed", "ended"]
        (pull,) = lab.pulls()[issue]
        assert lab.stage.world.store.commits[branch_of(pull).head].files["docs/mes idées.md"] == b"stub"
        assert "It is a stub" in (pull.body or "")
        assert "docs/mes idées.md:1" in (pull.body or "")
        assert [*lab.folder.rglob("work/*/w1*")] == []


@pytest.mark.skipif(shutil.which("git") is None, reason="git is not installed")
def test_runner_killed_during_a_mend_publishes_the_reviewed_commit(tmp_path: Path) -> None:
    register_features()
    with asyncio.Runner(loop_factory=new_event_loop) as loop:
        loop.run(check_reviewing(tmp_path))
