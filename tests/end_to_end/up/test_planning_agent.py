"""The agent that a person picks in the set-up of ``ecos up`` plans, with real processes."""

import json
import shlex
import shutil
import signal

import pytest

from bot.lab.sandbox import acts
from tests.end_to_end.process import spawn_ecos
from tests.end_to_end.up.laptop import AGENT
from tests.runner.planning_harness import build_answer, build_issue

pytestmark = pytest.mark.anyio


@pytest.mark.long
async def test_picked_agent_plans_a_sentence_and_a_comment_and_stops_at_ctrl_c(laptop):
    answer = build_answer(build_issue(repository="app", lines=[], passages=[]))
    refused = laptop.folder / "refused"
    started = laptop.folder / "started"
    laptop.install(
        AGENT,
        f"ecos mute noor/core#1 || echo $? > '{refused}'\n"
        f"test -d core -a -d app && printf %s {shlex.quote(answer)} > ecos-answer.json",
    )

    async with laptop.up(answers=["", ""]) as up:
        await up.says("also splits your plans")
        await up.says("minutes a day")
        code, output = await laptop.run("split", "Sell gift cards in core and app", "--yes")
        assert (code, f"Written by the agent `{AGENT}`" in output) == (0, True), output
        assert refused.read_text().strip() != "127"
        assert "the agent finished" in (await laptop.run("run", "logs", "noor/core#1"))[1]

        laptop.install(AGENT, f"echo > '{started}'; exec {shutil.which('sleep')} 100")
        split = await spawn_ecos(laptop.environment, "split", "noor/core#1", "--agent", AGENT)
        await up.until(started.exists)
        split.send_signal(signal.SIGINT)
        assert b"Traceback" not in await split.stderr.read()
        await split.wait()
        await up.until(lambda: laptop.has_comment("the agent was stopped"))

    started.unlink()
    async with laptop.up("--yes") as up:
        await up.says("No agent works on issues")
        laptop.act(acts.Comment, "core", 1, "/ecos split")
        await up.until(started.exists)

    assert not [*(laptop.folder / "home").rglob("ecos-input")]


@pytest.mark.long
async def test_proposal_names_a_repository_without_a_checkout_and_its_revision_gets_one(laptop):
    answer = build_answer(build_issue(repository="app", lines=[], passages=[]))
    laptop.install(AGENT, f"printf %s {shlex.quote(answer)} > ecos-answer.json")

    async with laptop.up(answers=["", ""]) as up:
        await up.says("minutes a day")
        _, output = await laptop.run("split", "Sell gift cards in core", "--yes")
        assert "had no checkout of `app`" in output, output

        _, output = await laptop.run("split", "noor/core#1", "check the issues against the code")
        assert (f"Written by the agent `{AGENT}`" in output, "had no checkout" in output) == (True, False), output


@pytest.mark.long
async def test_agents_title_replaces_the_main_clause_of_a_long_sentence_at_the_approval(laptop):
    sentence = "Sell gift cards in core and app, so that customers can make a present without knowing what is wanted"
    issue = build_issue(repository="app", lines=[], passages=[])
    answer = json.dumps({"title": "Gift cards as presents", "issues": [issue], "left_out": []})
    laptop.install(AGENT, f"printf %s {shlex.quote(answer)} > ecos-answer.json")

    async with laptop.up(answers=["", ""]) as up:
        await up.says("minutes a day")
        _, output = await laptop.run("split", sentence, "--yes")
        (plan,) = laptop.store.issues.values()
        assert "New title of the plan: `Gift cards as presents`" in output, output
        assert plan.title == "Sell gift cards in core and app"

        laptop.act(acts.Comment, "core", 1, "/ecos approve")
        await up.until(lambda: laptop.store.issues[plan.at].title == "Gift cards as presents")
        await up.until(lambda: len(laptop.store.issues) > 1)
