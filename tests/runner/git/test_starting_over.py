"""A script's workspace starts on the base, and its result replaces the earlier one. These tests use real git."""

import pytest

from bot.basics.vocabulary import IssueRef
from bot.runner.git.push_errors import ResultOutdated, WorkflowsUnapproved
from tests.runner.git.origin import REPO, FakeGitOrigin, publish_workspace, run_git_command, write_files

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
CI = ".github/workflows/ci.yml"
PLAN_BRANCH = "ecos/plan-9"


@pytest.fixture
def origin(tmp_path):
    return FakeGitOrigin(tmp_path)


@pytest.mark.guard
async def test_result_never_replaces_a_commit_that_was_pushed_while_the_script_ran(origin):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"b.txt": "old"})
    await work.start_over()
    persons = origin.push(work.branch, {"mine.txt": "mine"})

    with pytest.raises(ResultOutdated):
        await publish_workspace(work, {"b.txt": "new"})

    assert origin.history(work.branch)[0] == persons


@pytest.mark.guard
async def test_result_needs_an_approval_only_for_a_workflow_that_neither_branch_nor_base_has(origin):
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"b.txt": "old"})
    origin.push(work.branch, {CI: "on: approved\n"})
    await work.prepare()
    await work.start_over()
    await publish_workspace(work, {CI: "on: approved\n"})

    await work.start_over()
    with pytest.raises(WorkflowsUnapproved) as refusal:
        await publish_workspace(work, {CI: "on: other\n"})
    assert "-on: push\n+on: other" in refusal.value.diff


@pytest.mark.parametrize(("keeps_result", "has_moved"), [(True, False), (True, True), (False, False)])
async def test_unpublished_result_stays_only_on_request_and_on_the_same_base(origin, keeps_result, has_moved):
    work = await origin.open_prepared_workspace()
    await work.start_over()
    write_files(work.path, {"b.txt": "result"})
    if has_moved:
        origin.push("main", {"c.txt": "c"})

    await work.prepare(keeps_result=keeps_result)

    assert (work.path / "b.txt").exists() == work.has_started_over == (keeps_result and not has_moved)


async def test_result_on_a_plans_branch_keeps_the_work_of_other_issues(origin):
    async def join(number):
        work = await origin.runner().open_for_issue(IssueRef(REPO, number), "Add it", shared=PLAN_BRANCH)
        await work.prepare()
        return work

    await publish_workspace(await join(1), {"a.txt": "one, by the script\n", "stray.txt": "wrong"})
    await publish_workspace(await join(2), {"other.txt": "other"})
    tip = origin.history(PLAN_BRANCH)[0]
    base = origin.push("main", {"a.txt": "two\n"})

    work = await join(1)
    assert not await work.start_over()
    assert (work.path / "a.txt").read_text("utf-8") == "two\n"
    await publish_workspace(work, {"a.txt": "two, by the script\n"})

    assert origin.files(PLAN_BRANCH) == ["a.txt", "other.txt"]
    assert run_git_command(origin.bare, "rev-parse", f"{PLAN_BRANCH}^@").split() == [tip, base]
