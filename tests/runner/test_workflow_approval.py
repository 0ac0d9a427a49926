"""The runner pushes a change of workflows only as a person has approved it. The tests use real git."""

import re
import sys
from copy import replace

import pytest

from bot.basics.errors import UserMistake
from bot.cli.plans.workflow_approval import approve_workflows_or_draft
from bot.config.installation import IN_AGENT_RUN_VARIABLE
from bot.features.agents.runs.operations import APPROVE_WORKFLOWS, LIST_WORKFLOWS
from bot.features.agents.runs.workflows.arguments import ApproveWorkflowDiffs, ListWorkflowDiffs
from bot.features.agents.tools.operations import ADD_AGENT
from bot.lab.runs.lab import TOKEN, shop
from bot.runner.attempt.kept_workflows import keep_workflows
from bot.runner.git.check import PublishRules
from bot.runner.git.push_errors import WorkflowsUnapproved
from bot.runner_api.agent_tools import AgentRow
from bot.runner_api.operations import LIST
from bot.runner_api.run_listing import List
from bot.text.exact_diff import MAX_EXACT_DIFF_CHARS, digest_exact_diff
from tests.end_to_end.process import ecos
from tests.runner.git.origin import FakeGitOrigin, publish_workspace
from tests.runner.joining_harness import plan_together
from tests.runner.machine import CODE_SHARING_POLICY, open_machine

pytestmark = pytest.mark.anyio

ISSUE = "shop/api#1"
CI = ".github/workflows/ci.yml"
ACTION = ".github/actions/ship/action.yml"
AGENT = f"mkdir -p .github/workflows; echo 'on: push' >> {CI}"


async def approve(machine):
    [diff] = await machine.parts.bot.call(LIST_WORKFLOWS, ListWorkflowDiffs(ISSUE))
    await machine.parts.bot.call(APPROVE_WORKFLOWS, ApproveWorkflowDiffs(ISSUE, diff.versions))


def remove_scope(machine):
    world = machine.lab.stage.world
    world.store = replace(world.store, token_scopes=("repo",))


async def test_approval_covers_only_the_shown_paths_modes_and_blobs(tmp_path):
    origin = FakeGitOrigin(tmp_path)
    approved = {CI: "on: fork\0\r#\n", ".gitattributes": "*.yml -diff\n"}
    with pytest.raises(WorkflowsUnapproved) as refusal:
        await publish_workspace(await origin.open_prepared_workspace(), approved)
    assert " 100644\n" in refusal.value.diff
    assert refusal.value.diff.endswith("-on: push\n+on: fork<U+0000><U+000D>#\n")

    rules = PublishRules(approved_workflows=digest_exact_diff(refusal.value.diff))
    work = await origin.open_prepared_workspace(rules=rules)
    for files in ({CI: "on: fork\n"}, approved | {".github/workflows/new.yml": ""}):
        with pytest.raises(WorkflowsUnapproved):
            await publish_workspace(work, files)
    assert origin.branches() == ["main"]

    (work.path / ".github/workflows/new.yml").unlink()
    await publish_workspace(work)
    await publish_workspace(await origin.open_prepared_workspace(), {"repair.txt": "needs no approval"})
    assert "repair.txt" in origin.files(work.branch)


async def test_approved_work_is_pushed_without_an_agent_or_a_further_attempt(machine):
    assert await machine.run_once(AGENT, attempts=1, daily_attempts=1) == ["awaits-approval"]
    assert {ref.name for ref in machine.lab.stage.world.store.tips} == {"main"}
    await approve(machine)
    assert await machine.run_once(AGENT, attempts=1, daily_attempts=1) == ["pull-request"]
    assert "started" not in [event.event for event in machine.events]
    listing = await machine.parts.bot.call(LIST, List())
    assert (listing.runs[0].attempts, listing.profiles[0].attempts) == (1, 1)


async def test_missing_scope_or_diff_that_cannot_be_shown_leaves_the_push_to_a_person(machine):
    job = (await machine.claim_issue(AGENT)).spec

    async def find_ending(diff, paths=(ACTION, CI)):
        return (await keep_workflows(machine.parts, job, WorkflowsUnapproved("", diff, paths))).ending

    assert await find_ending("+on: push") == "awaits-approval"
    assert await find_ending("x" * (MAX_EXACT_DIFF_CHARS + 1)) == "workflow-files"
    assert await find_ending(f"-token: {TOKEN}") == "workflow-files"
    remove_scope(machine)
    assert await find_ending("+on: push") == "workflow-files"
    assert await find_ending("+runs:", [ACTION]) == "awaits-approval"


async def test_local_action_is_pushed_after_its_approval_by_a_token_without_the_scope(machine):
    remove_scope(machine)
    assert await machine.run_once("echo runs: > action.yml") == ["awaits-approval"]
    assert {ref.name for ref in machine.lab.stage.world.store.tips} == {"main"}
    await approve(machine)
    assert await machine.run_once("false") == ["pull-request"]


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="needs symbolic links")
async def test_diff_has_each_moved_and_linked_file_of_an_action_and_none_that_the_base_brought(tmp_path):
    origin = FakeGitOrigin(tmp_path)
    (origin.person / "action.yml").symlink_to("steps.yml")
    origin.push("main", {"steps.yml": "old\n", ACTION: "runs:\n"})
    await publish_workspace(await origin.open_prepared_workspace(), {"b.txt": "b"})
    origin.push("main", {"other/action.yaml": "runs:\n"})
    work = await origin.open_prepared_workspace()
    await publish_workspace(work, {"c.txt": "c"})

    work = await origin.open_prepared_workspace()
    many = {f".github/actions/ship/{number}.js": "" for number in range(100, 250)}
    with pytest.raises(WorkflowsUnapproved, match="and 142 more") as refusal:
        await publish_workspace(work, many | {"steps.yml": "new\n", ACTION: None, "moved.yml": "runs:\n"})
    assert re.findall(r"^diff --git a/(\S+)", refusal.value.diff, re.MULTILINE) == [*many, ACTION, "steps.yml"]


def test_terminal_of_an_agent_cannot_approve(tmp_path):
    environment = {IN_AGENT_RUN_VARIABLE: "1", "ECOS_DATA_DIR": str(tmp_path)}
    with pytest.raises(UserMistake, match="only a person"):
        approve_workflows_or_draft(None, environment, (), together=None, workflows=ISSUE, yes=True)


@pytest.mark.slow
async def test_approved_push_that_github_refuses_is_left_to_a_person(machine):
    await machine.run_once(AGENT)
    await approve(machine)
    remove_scope(machine)
    assert await machine.run_once(AGENT) == ["workflow-files"]


@pytest.mark.long
async def test_new_remark_on_a_waiting_repair_reaches_an_agent(machine):
    machine.lab.person.merges = False
    await machine.run_once("echo new > table.txt")
    for words in ("Add CI.", "Add more."):
        machine.lab.comment("shop/api#2", f"/ecos repair {words}")
        assert await machine.run_once(AGENT) == ["awaits-approval"]
        assert "started" in [event.event for event in machine.events]
    await approve(machine)
    assert await machine.run_once(AGENT) == ["pull-request"]


@pytest.mark.long
async def test_plan_of_a_runner_with_a_token_merges_after_one_approval_in_the_terminal(tmp_path):
    async with open_machine(tmp_path, shop("api", "web", policy=CODE_SHARING_POLICY | {"merge": True})) as machine:
        lab = machine.lab
        lab.person.merges = False
        await plan_together(machine, lab.open("api", "Add CI"), lab.open("web", "Add CI"))
        plan = "shop/api#2"
        agent = await machine.parts.bot.call(ADD_AGENT, AgentRow(name="ada", repositories=("shop/api", "shop/web")))
        lab.profiles["ada"] = {"command": ["sh", "-c", f"sleep 4; {AGENT}"], "test": ["true"]}
        async with lab.runner(agent="ada", ECOS_TOKEN=agent.token) as runner:
            await lab.until(lambda: "```diff" in "".join(lab.comments(plan)))
            assert "the same for 2 issues" in "".join(lab.comments(plan))
            assert "approve --workflows" in (await ecos(lab.environment(), "brief"))[1]

            approval = ("approve", "--workflows", plan)
            assert (await ecos(lab.environment() | {"ECOS_TOKEN": agent.token}, *approval, "--yes"))[0]
            code, printed, _ = await ecos(lab.environment(), *approval)
            assert (bool(code), printed.count("+on: push"), lab.pulls()) == (True, 1, {})
            assert (await ecos(lab.environment(), *approval, "--yes"))[0] == 0

            await lab.until(lambda: [event["ending"] for event in runner.events].count("pull-request") == 2)
            await lab.stage.rest()
            code, *output = await ecos(lab.environment(), "merge", plan, "--yes")
            assert code == 0, output
        assert lab.files("api")[CI] == lab.files("web")[CI] == "on: push\n"
