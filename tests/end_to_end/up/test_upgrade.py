"""Today's ``ecos up`` finishes and merges a joint run that the bot and the runner of an earlier release began."""

import json
from dataclasses import replace

import pytest

from bot.features.merging.policy_key import turn_on_merging
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.commits import tip
from tests.end_to_end.process import EcosProcess, spawn_ecos
from tests.end_to_end.up.laptop import AGENT
from tests.promises.releases_harness import RELEASED, unpack_release

pytestmark = pytest.mark.anyio

COMMIT_BY_RELEASE = {"0.2.0": "259d1766", "0.3.0": "84d507c3"}
REVIEW_LINE_BY_RELEASE = {"0.2.0": "app#2 `Harvest diary` waits for your review", "0.3.0": "waits for your review, in"}
PLAN = "noor/core#1"
STORE, ADD_UP, DRAW = ISSUES = "noor/core#2", "noor/core#3", "noor/app#1"


def file_plan(laptop):
    """File a plan whose three issues need each other, and give the agent's profile a test command."""
    laptop.act(acts.OpenIssue, "core", "Harvest diary", "")
    for repository, title, body in (
        ("core", "Store harvests", f"Part-Of: {PLAN}"),
        ("core", "Add up harvests", f"Part-Of: {PLAN}\nDepends-On: {STORE}"),
        ("app", "Draw a chart", f"Part-Of: {PLAN}\nDepends-On: {ADD_UP}"),
    ):
        number = laptop.act(acts.OpenIssue, repository, title, body).number
        laptop.act(acts.AddLabel, repository, number, "agent-ready")
    profiles = laptop.folder / "home/.config/ecos/profiles.yml"
    profiles.parent.mkdir(parents=True)
    profiles.write_text(json.dumps({AGENT: {"test": laptop.scripts.profile()["test"]}}))


def list_default_branch_files(laptop, repo):
    return set(laptop.git.git.files(repo, tip(laptop.store, repo)))


async def run_released_command(released, *arguments):
    command = EcosProcess(await spawn_ecos(released.environment, *arguments, command=RELEASED), "")
    assert await command.wait_for_exit_code() == 0, command.out + command.err
    return command.out


@pytest.mark.long
@pytest.mark.parametrize("release", COMMIT_BY_RELEASE)
@pytest.mark.parametrize("is_agent_at_work", [True, False], ids=["while-an-agent-works", "before-the-review"])
async def test_joint_run_of_a_release_is_finished_and_merged_after_an_upgrade(laptop, release, is_agent_at_work):
    variables = unpack_release(COMMIT_BY_RELEASE[release], laptop.folder / "release")
    released = replace(laptop, environment=laptop.environment | variables, command=RELEASED)
    assert release in await run_released_command(released, "version")
    file_plan(laptop)
    laptop.scripts.set(ADD_UP, Step(hang=is_agent_at_work), Step())

    async with released.up("--yes", "--adopt", "--no-browser") as old:
        await old.says("Ctrl-C")
        await run_released_command(released, "track", PLAN)
        arguments = ("run", PLAN, "--together", "--agent", AGENT)
        runner = await spawn_ecos(released.environment, *arguments, command=RELEASED)
        try:
            if is_agent_at_work:
                await old.until(lambda: laptop.scripts.starts(ADD_UP))
            else:
                await old.says(REVIEW_LINE_BY_RELEASE[release])
        finally:
            runner.terminate()
            print(await runner.communicate())
    (begun_pull,) = laptop.list_pulls("core")

    turn_on_merging(next((laptop.folder / "home").rglob("ecosystem.yml")))
    async with laptop.up("--yes", "--no-browser", "--agent", AGENT) as new:
        await new.says("your review")
        code, output = await laptop.run("merge", PLAN, "--yes")
        assert code == 0, output
        await new.until(lambda: laptop.has_comment("3 of 3 done"))

    (library,) = laptop.list_pulls("core")
    (program,) = laptop.list_pulls("app")
    assert library.at == begun_pull.at
    assert library.merged_at <= program.merged_at
    assert {"issue-2.txt", "issue-3.txt"} <= list_default_branch_files(laptop, library.at.repo)
    assert "issue-1.txt" in list_default_branch_files(laptop, program.at.repo)
    assert [len(laptop.scripts.starts(issue)) for issue in ISSUES] == [1, 2 if is_agent_at_work else 1, 1]
    assert laptop.git.forbidden == []
