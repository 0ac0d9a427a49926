"""A merged plan over a library and its user is taken back without an agent, however it was merged."""

import json

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import USER
from bot.lab.sandbox import acts
from tests.english_words import list_english_writes
from tests.runner.machine import CODE_SHARING_POLICY
from tests.runner.pins.harness import APP_ISSUE, APP_PULL, LIBRARY_ISSUE, LIBRARY_PULL, PLAN
from tests.runner.reverts.harness import (
    APP_REVERT_PULL,
    LIBRARY_REVERT_PULL,
    REPOSITORIES,
    REVERT_PLAN,
    open_merged_plan,
)
from tests.toolchains.kits.submodules import SubmoduleKit
from tests.toolchains.kits.uv import UvGitKit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

UNRELATED = {"NOTES.md": "# Notes\n"}


async def check_work_is_gone(merged):
    """Check the trees, the sequence of the merges, the work's issues, and that no agent has started or will."""
    lab = merged.lab
    assert [merged.list_changes(name) for name in REPOSITORIES] == [[*UNRELATED]] * 2
    assert lab.issue(APP_REVERT_PULL).merged_at <= lab.issue(LIBRARY_REVERT_PULL).merged_at
    await merged.plan.check_fresh_clone("web")
    await merged.plan.skip_minutes(1)
    assert merged.list_dropped_issues() == [PLAN, LIBRARY_ISSUE, APP_ISSUE]
    assert lab.issue(PLAN).reason == "not_planned"
    assert (await merged.plan.run_once(), await merged.run_reverts()) == ([], [])
    assert merged.count_agent_starts() == 2


@pytest.mark.parametrize(
    ("method", "kit_class"),
    [
        pytest.param("merge", SubmoduleKit, marks=pytest.mark.long),
        ("squash", SubmoduleKit),
        pytest.param("rebase", SubmoduleKit, marks=pytest.mark.long),
        pytest.param("squash", UvGitKit, marks=pytest.mark.long),
    ],
)
async def test_terminal_restores_both_trees_and_the_pin_but_keeps_an_unrelated_commit(tmp_path, method, kit_class):
    async with open_merged_plan(tmp_path, kit_class, merge_methods=(method,)) as merged:
        lab = merged.lab
        assert len(merged.list_changes("web")) > len(merged.plan.kit.app_change), "the pin has moved"
        await merged.plan.release("v1.1.0")
        for name, pull in zip(REPOSITORIES, (LIBRARY_PULL, APP_PULL), strict=True):
            await merged.plan.push(name, UNRELATED)
            lab.act(acts.DeleteBranch(USER, RepoName("shop", name), lab.issue(pull).at.number))

        async with lab.command("revert", PLAN, "--yes", "--json") as running:
            exit_code, output = await running

        assert exit_code == 0, output
        listed, brace, result = output.partition("{")
        assert listed.index("1. In web") < listed.index("2. In api")
        assert "api has released the work as `v1.1.0`." in listed
        assert json.loads(brace + result)["plan"] == REVERT_PLAN
        assert await merged.run_reverts() == ["pull-request", "pull-request"]
        await merged.plan.skip_minutes(1)
        assert (merged.plan.is_merged(APP_REVERT_PULL), merged.list_dropped_issues()) == (False, [])

        for command in ("status", "plan"):
            assert "Being reverted: the merge of" in await merged.plan.run_command(command, PLAN)
        (notice,) = json.loads(await merged.plan.run_command("status", PLAN, "--json"))["reverts"]
        assert (notice["state"], len(notice["pull_requests"])) == ("being-reverted", 2)

        merge_list = await merged.plan.request_merge(REVERT_PLAN)
        assert [row.item for row in merge_list.pulls] == [APP_REVERT_PULL, LIBRARY_REVERT_PULL]
        assert not merge_list.warnings
        await merged.finish_merge()
        await check_work_is_gone(merged)
        assert f": `ecos revert '{REVERT_PLAN}'`" in await merged.plan.run_command("revert", PLAN, "--yes")


@pytest.mark.parametrize("language", ["en", pytest.param("fr", marks=pytest.mark.long)])
async def test_comments_alone_take_a_plan_back(tmp_path, language):
    async with open_merged_plan(tmp_path, policy=CODE_SHARING_POLICY | {"language": language}) as merged:
        lab = merged.lab
        for name in REPOSITORIES:
            await merged.plan.push(name, UNRELATED)
        issue_count = len(lab.stage.world.store.issues)

        assert f"`/ecos revert {PLAN} --yes`" in await merged.say(PLAN, "/ecos revert")
        assert len(lab.stage.world.store.issues) == issue_count
        assert "[api#4]" in await merged.say(PLAN, "/ecos revert --yes")
        assert await merged.run_reverts() == ["pull-request", "pull-request"]
        await merged.say(REVERT_PLAN, "/ecos merge")
        await merged.finish_merge()

        await check_work_is_gone(merged)
        if language == "fr":
            assert list_english_writes(lab.stage.world) == []
