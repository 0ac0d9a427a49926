"""The stories of ``ecos demo`` in which ``ecos run`` works."""

import asyncio
import subprocess
from pathlib import Path

import pytest

from bot.cli.lab.stories import read_story, resolve_story_path
from bot.lab.audit.teamwork import ref_named
from bot.lab.runs.lab import run_lab
from bot.lab.runs.plan import Plan
from bot.lab.sandbox import acts
from tests.end_to_end.demo.demo_harness import parse_demo_report, run_demo


@pytest.mark.long
@pytest.mark.parametrize("way", [(), ("--poll",)], ids=["webhooks", "polling"])
def test_run_story_merges_all_twelve_issues_in_order(way: tuple[str, ...], tmp_path: Path) -> None:
    ended = run_demo("--story", "run", "--once", "--json", "--keep", tmp_path, *way)

    found = parse_demo_report(ended)
    assert found["failures"] == [], ended.stderr
    assert ended.returncode == 0
    assert (found["merged"], found["agents"]) == (12, "scripted")
    assert found["attempts"] >= 12 + 6
    assert "The agents are scripted programs" in ended.stderr
    merges = [
        subprocess.check_output(["git", "--git-dir", git_dir, "log", "--format=%s", "main"], text=True)
        for git_dir in (tmp_path / "github").iterdir()
    ]
    assert [log.count("Merge pull request") for log in merges] == [3, 3, 3, 3]


@pytest.mark.long
def test_run_story_rejects_the_chaos_option() -> None:
    ended = run_demo("--story", "run", "--chaos", "1")

    assert ended.returncode == 2
    assert "leave out --chaos" in ended.stderr


@pytest.mark.long
def test_agent_stopped_by_a_demo_visitor_starts_again_after_release(tmp_path: Path) -> None:
    asyncio.run(stop_and_release(tmp_path))


async def stop_and_release(tmp_path: Path) -> None:
    async with run_lab(tmp_path, read_story(resolve_story_path("run"))) as lab:
        plan = Plan(lab, lambda line: None, watched=True)
        playing = asyncio.create_task(plan.play())
        for command, awaited in (
            ("stop", lambda: lab.scripts.starts("shop/db#1")),
            ("release", lambda: any(event.get("ending") == "stopped" for event in plan.events)),
        ):
            while not awaited():
                assert not playing.done()
                await asyncio.sleep(0.05)
            lab.act(acts.Comment(lab.person.login, ref_named("shop/db#1").repo, 1, f"/ecos {command}"))
        assert await playing == ()
        log = (lab.folder / "runner/logs/shop+db+1.log").read_text("utf-8")
        assert log.startswith("=== attempt 1\n")
        assert "\n=== attempt 2\n" in log


@pytest.mark.long
def test_night_of_outages_ends_with_28_green_pull_requests_and_two_questions():
    ended = run_demo("--story", "night", "--once", "--json")

    found = parse_demo_report(ended)
    assert found["failures"] == [], ended.stderr
    assert (found["green"], found["questions"]) == (28, 2)
    assert 0 < found["starts_during_outages"][0] <= 3 * 10


@pytest.mark.long
def test_twelve_issues_are_reviewed_once_and_merged_in_four_pull_requests():
    ended = run_demo("--story", "together", "--once", "--json")

    found = parse_demo_report(ended)
    assert found["failures"] == [], ended.stderr
    assert ended.returncode == 0
    assert (found["closed"], found["pull_requests"], found["green_after_merges"]) == (12, 4, 4)
    assert found["moved_pins"] == 1
