"""What ecos advises around a revert works when it is followed."""

import re

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import USER
from bot.lab.sandbox import acts
from bot.lab.sandbox.endpoints import commits
from tests.runner.pins.harness import APP_ISSUE, LIBRARY_ISSUE, PLAN
from tests.runner.reverts.harness import LIBRARY_REVERT, REVERT_PLAN, open_merged_plan

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


def read_items_to_reopen(merged, issue):
    advice = merged.lab.comments(issue)[-1].replace("\\", "").partition("also reopen")[2]
    return [f"shop/{name}" for name in re.findall(r"\[(\w+#\d+)\]", advice)]


async def reopen(merged, *issues):
    for issue in issues:
        name, _, number = issue.partition("#")
        merged.lab.act(acts.ReopenIssue(USER, RepoName(*name.split("/")), int(number)))
    await merged.plan.skip_minutes(1)


async def test_reverted_work_is_done_again_once_all_that_its_comment_names_is_reopened(tmp_path, monkeypatch):
    async with open_merged_plan(tmp_path) as merged:
        await merged.request_revert()
        await merged.run_reverts()
        await merged.plan.request_merge(REVERT_PLAN)
        await merged.finish_merge()
        await merged.plan.skip_minutes(1)
        status = await merged.plan.run_command("status", PLAN)
        assert ("The merged work is reverted" in status, "no work is linked" in status) == (True, False)
        assert "and then reverted" in await merged.plan.run_command("merge", PLAN)
        assert read_items_to_reopen(merged, LIBRARY_ISSUE) == [PLAN]
        assert read_items_to_reopen(merged, APP_ISSUE) == [PLAN, LIBRARY_ISSUE]

        await reopen(merged, APP_ISSUE, PLAN, LIBRARY_ISSUE)

        assert await merged.plan.run_once() == ["pull-request", "pull-request"]
        assert "2 of 2 ready for review" in await merged.plan.run_command("status", PLAN)
        # The lab takes any second pull request of an issue for a fault.
        assert sorted(merged.lab.faults()) == [f"{issue} has 2 pull requests" for issue in (LIBRARY_ISSUE, APP_ISSUE)]
        monkeypatch.setattr(type(merged.lab), "faults", lambda lab: [])


@pytest.mark.long
async def test_revert_whose_test_fails_needs_no_agent_once_that_test_is_deleted(tmp_path):
    async with open_merged_plan(tmp_path) as merged:
        test = merged.lab.files("api")["test.py"]
        await merged.plan.push("api", {"test.py": test + "assert numbers_lib.half(8) == 4\n"})
        await merged.request_revert()
        assert await merged.run_reverts() == ["pull-request", "tests-failed"]

        await merged.plan.push("api", {"test.py": test})
        await merged.say(LIBRARY_REVERT, "The test is gone.")

        assert await merged.run_reverts() == ["pull-request"]


async def test_command_of_the_list_finds_the_release_that_github_leaves_out_of_a_long_comparison(tmp_path, monkeypatch):
    async with open_merged_plan(tmp_path) as merged:
        await merged.plan.push("api", {"NOTES.md": "First\n"})
        await merged.plan.release("v1.1.0")
        await merged.plan.push("api", {"NOTES.md": "Second\n"})
        whole_list = await merged.say(PLAN, "/ecos revert")
        assert ("`v1.1.0`" in whole_list, "git tag" in whole_list) == (True, False)
        monkeypatch.setattr(commits, "MOST_COMMITS", 1)

        (arguments,) = re.findall(r"`git (tag [^`]+)`", await merged.say(PLAN, "/ecos revert"))

        assert merged.plan.run_git("api", *arguments.split()) == "v1.1.0"
