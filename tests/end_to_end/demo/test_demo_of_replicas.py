"""``ecos demo --replicas``: the leader dies, and the result is the same."""

import re
from copy import replace
from pathlib import Path

import httpx2
import pytest

from bot.basics.vocabulary import Index
from bot.lab.demo.crashable_group import CrashableGroup
from bot.lab.demo.run import Variant, demo_run
from bot.lab.sandbox.stories.story import load_story
from tests.end_to_end.demo.demo_harness import SMALL_STORY, parse_demo_report, run_demo
from tests.end_to_end.demo.demo_of_replicas_harness import FIELDS
from tests.end_to_end.process import ecos

pytestmark = pytest.mark.slow


@pytest.mark.long
@pytest.mark.parametrize(("replicas", "story"), [(3, SMALL_STORY), (5, "first"), (3, "agents"), (3, "ecosystem")])
def test_replicated_demo_loses_and_duplicates_nothing_when_the_leader_is_killed(
    replicas: int, story: str | Path
) -> None:
    ended = run_demo("--replicas", str(replicas), "--once", "--json", "--story", story)
    zeros = dict.fromkeys(("duplicates", "lost", "twins_healed", "parked"), 0)
    wanted = {**zeros, "replicas": replicas, "kills": 1, "agree": True, "failures": []}
    assert {name: parse_demo_report(ended)[name] for name in wanted} == wanted
    assert parse_demo_report(ended).keys() >= FIELDS
    assert ended.returncode == 0
    assert "Traceback" not in ended.stderr


@pytest.mark.long
def test_replicated_demo_prints_its_stages_and_the_change_of_leader_in_a_few_lines() -> None:
    ended = run_demo("--replicas", "3", "--once", "--story", "first")

    stages = (
        r"Importing the repositories…\nPlaying the story…\n +20% .*"
        r"The leader \w is killed\.\n.*Replica \w leads now\.\n.*100% .*Checking the result…\n"
    )
    assert re.search(stages, ended.stderr, re.DOTALL), ended.stderr
    assert len(ended.stderr.splitlines()) < 15
    assert ended.returncode == 0


def test_demo_rejects_chaos_with_several_replicas() -> None:
    ended = run_demo("--replicas", "3", "--chaos", "1", "--once")
    assert (ended.returncode, "work with one replica" in ended.stderr) == (2, True)


@pytest.mark.long
@pytest.mark.anyio
async def test_leader_killed_by_the_demo_button_rejoins_with_the_same_state(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.lab.demo.crashable_group.DOWN_S", 3_600)  # until `finish`
    async with (
        demo_run(load_story(SMALL_STORY), tmp_path, 0, Variant(replicas=3)) as stage,
        httpx2.AsyncClient(base_url=stage.box.url, trust_env=False, timeout=None) as browser,
    ):
        assert isinstance(stage.group, CrashableGroup)
        await stage.rest()
        assert "Kill the leader" in (await browser.get("/")).text
        (leader,) = (name for name, role in stage.world.replicas if role == "leader")
        await browser.post("/break", data={"do": "kill"})
        assert f"{leader}</strong> down" in (await browser.get("/replicas")).text
        await stage.group.finish()
        await stage.rest()
        assert "down" not in (await browser.get("/replicas")).text
        assert "3 of 3" in (await ecos({"ECOS_DATA_DIR": str(tmp_path)}, "group", "status"))[1]
        assert stage.group.differences() == ()
        other = next(member for member in stage.group.members.values() if member.run is not stage.run)
        with pytest.MonkeyPatch.context() as patch:
            behind = replace(stage.run.bot.state, applied_index=Index(1))
            patch.setattr(other.run.bot.shell._context, "state", behind)
            assert len(stage.group.differences()) == 2
