"""The story ``github``: as the demo plays it, with unreliable webhooks, and without any mishap."""

import asyncio
from pathlib import Path

import pytest

from bot.basics.vocabulary import Duration
from bot.cli.lab.stories import GITHUB_STORIES, read_story, resolve_story_path
from bot.lab.demo.demo_report import reckon
from bot.lab.examples.example import load_example
from bot.lab.from_github.servers import GROUP
from bot.lab.from_github.story import FromGitHub
from bot.lab.runs.lab import run_lab
from bot.lab.sandbox.faults import FaultSchedule, WebhookRates
from tests.end_to_end.demo.demo_harness import parse_demo_report, run_demo
from tests.english_words import list_english_writes

pytestmark = pytest.mark.slow

STORY = resolve_story_path("github")
QUOTED_FROM_AGENTS = {"> This line does it.", "> Put shipping.py and test_shipping.py back as they were."}
"""What the scripted reviewer and agent say in any language."""
UNRELIABLE = WebhookRates(duplicated=0.3, delayed=0.2, reordered=0.5, longest_delay=Duration(10_000))


@pytest.mark.long
@pytest.mark.parametrize("story", GITHUB_STORIES)
def test_people_with_only_github_merge_a_sentence_although_two_leaders_are_killed(story: str):
    ended = run_demo("--story", story, "--once", "--json")

    report = parse_demo_report(ended)
    assert report["failures"] == [], ended.stderr
    assert ended.returncode == 0
    assert (report["replicas"], report["kills"], report["pull_requests"], report["mentions"]) == (3, 2, 3, 4)


@pytest.mark.long
def test_french_story_writes_no_english_on_github(tmp_path: Path):
    async def play() -> None:
        async with run_lab(tmp_path, read_story(resolve_story_path("github-fr")), GROUP) as lab:
            assert await FromGitHub(lab, print).play() == ()
            assert {line.strip() for line in list_english_writes(lab.stage.world)} <= QUOTED_FROM_AGENTS

    asyncio.run(play())


@pytest.mark.long
def test_github_story_rejects_polling():
    ended = run_demo("--story", "github", "--poll")

    assert ended.returncode == 2
    assert "always plays with webhooks" in ended.stderr


@pytest.mark.long
@pytest.mark.parametrize("seed", range(1, 21), ids="seed-{}".format)
def test_story_ends_the_same_with_shuffled_doubled_and_late_webhooks(seed: int, tmp_path: Path):
    async def play() -> None:
        story = read_story(STORY)
        async with run_lab(tmp_path, story, GROUP) as lab:
            lab.stage.world.faults = FaultSchedule(webhooks=UNRELIABLE, seed=seed)
            script = FromGitHub(lab, print)

            report = reckon(lab.stage, story, tmp_path, await script.play())

            assert report.has_passed, report.as_table(0)
            assert report.group["kills"] == 2

    asyncio.run(play())


@pytest.mark.long
def test_calm_plan_of_six_issues_gets_at_most_six_comments_and_a_mention_for_each_turn(tmp_path: Path):
    example = load_example("cards")
    for issue in example["issues"]:
        for mishap in ("question", "mistake", "objection"):
            issue.pop(mishap, None)

    async def play() -> None:
        async with run_lab(tmp_path, read_story(STORY), GROUP) as lab:
            script = FromGitHub(lab, print, example)

            async with script.run_servers():
                await script.split_and_approve()
                script.merge(await script.wait_for_review())
                await script.close_plan()

            assert script.list_failures() == ()
            assert script.figures()["posted"] <= 6
            assert script.figures()["mentions"] == 2

    asyncio.run(play())
