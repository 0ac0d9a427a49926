"""With a real bot and real git, a runner's attempts, looks, siblings and pins use the base that the policy names."""

import asyncio
import re

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.oversight.preflight.operations import CHECK
from bot.lab.runs.lab import USER, shop
from bot.lab.sandbox import acts
from bot.record.previews import CopySource, CopyState, PreviewQuestion
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.plan_checkout.targets import fetch_target
from bot.runner_api.preflight.report import PreflightRequest, Problem
from bot.runner_api.preflight.texts import describe_obstacle, describe_settings
from tests.runner.git.origin import commit_files, run_git_command
from tests.runner.machine import CODE_SHARING_POLICY, open_machine
from tests.runner.pins.harness import APP_ISSUE, APP_PULL, LIBRARY_ISSUE, LIBRARY_PULL, open_pinned_plan
from tests.runner.previews.harness import find_repo, look
from tests.toolchains.kits.submodules import SubmoduleKit
from tests.toolchains.kits.uv import UvGitKit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

POLICY = {**CODE_SHARING_POLICY, "base_branches": {"shop/api": "develop"}}


@pytest.fixture
async def machine(tmp_path):
    """``shop/api`` has the base ``develop``, which :func:`make_branch` has yet to make."""
    async with open_machine(tmp_path, shop("api", "web", policy=POLICY)) as opened:
        opened.lab.person.merges = False
        yield opened


async def make_branch(lab, files, repository="api", branch="develop"):
    repo = RepoName("shop", repository)
    number = lab.act(acts.OpenPull(USER, repo, "Begin a branch", files=files, head=branch)).number
    lab.act(acts.CloseIssue(USER, repo, number))
    await lab.stage.rest()


async def test_attempt_is_told_its_base_and_opens_its_pull_request_there(machine, tmp_path):
    lab = machine.lab
    await make_branch(lab, {"next.txt": "1\n"})
    issue = lab.open("api", "Add a table")

    await machine.run_once(f'cat > "{tmp_path}/prompt"; echo 1 > table.txt', "test -e next.txt")

    assert lab.issue("shop/api#3").branch.into == "develop"
    prompt = (tmp_path / "prompt").read_text()
    assert "based on the branch `develop`" in prompt
    assert "If the issue wants another branch, change nothing" in prompt
    lab.act(acts.MarkReady(USER, RepoName("shop", "api"), 3))
    lab.act(acts.MergePull(USER, RepoName("shop", "api"), 3))
    await lab.stage.rest()
    assert lab.is_closed(issue)
    assert "table.txt" not in lab.files("api")


async def test_approval_names_the_bases_and_a_missing_one_starts_no_agent(machine, tmp_path):
    lab = machine.lab
    for name in ("api", "web"):
        lab.open(name, "Add a table")

    await machine.run_once(f'echo "$ECOS_ITEM" >> "{tmp_path}/started"; echo 1 > table.txt')
    preflight = await machine.parts.bot.call(CHECK, PreflightRequest(repository="shop/api", test_bases=False))

    assert (tmp_path / "started").read_text() == "shop/web#1\n"
    assert any("no branch develop: push it" in event.detail for event in machine.events)
    assert "Work starts from `develop`, and is merged into it." in describe_settings(preflight)
    (obstacle,) = (obstacle for obstacle in preflight.findings if obstacle.problem is Problem.NO_BASE)
    assert describe_obstacle(obstacle).startswith("shop/api has no branch `develop`, so no work starts there.")


async def test_searches_and_copies_read_the_base(machine):
    search = PreviewQuestion(searches=("file:hook",))
    assert "no branch develop" in (await look(machine, search, "api")).sightings[0].fault
    await make_branch(machine.lab, {"hook": "1\n"})

    found = await look(machine, search, "api", "web")
    copied = await look(machine, PreviewQuestion(copy=CopySource(find_repo(machine.lab, "api"), "hook")), "api", "web")

    assert [row.found for row in found.sightings] == [search.searches, ()]
    assert [row.copy_state for row in copied.sightings] == [CopyState.EQUAL, CopyState.MISSING]


async def test_look_at_a_copy_reads_the_history_of_the_base(machine, tmp_path):
    lab = machine.lab
    lab.act(acts.WriteFile(USER, RepoName("shop", "web"), "hook", "1\n"))
    await make_branch(lab, {"hook": "1\n"})
    await asyncio.to_thread(run_git_command, tmp_path, "clone", "--branch=develop", lab.build_person_url("api"), "api")
    commit_files(tmp_path / "api", {"hook": None})
    await lab.push_as_person("api", tmp_path / "api", "HEAD:develop")

    copied = await look(machine, PreviewQuestion(copy=CopySource(find_repo(lab, "web"), "hook")), "api")

    assert [(row.copy_state, row.removed.paths) for row in copied.sightings] == [(CopyState.CHANGED, ("hook",))]


async def test_checkout_of_a_repository_without_a_pull_request_has_its_base(machine):
    await make_branch(machine.lab, {"next.txt": ""})
    target = await fetch_target(machine.parts, "shop/api", ())
    assert target.branch == "develop"
    assert "next.txt" in await target.source.git("ls-tree", "--name-only", target.commit)


async def test_pin_moves_to_the_merge_into_the_librarys_base(tmp_path):
    async with open_pinned_plan(tmp_path, SubmoduleKit, policy=POLICY) as plan:
        await plan.lab.push_as_person("api", await plan.clone("api"), "HEAD:refs/heads/develop")
        await plan.push("api", {"next.txt": ""}, "develop")
        main = plan.run_git("api", "rev-parse", "main")
        await plan.run_once()

        await plan.request_merge()
        await plan.skip_time_until(lambda: plan.is_merged(LIBRARY_PULL))
        await plan.skip_minutes(2)
        await plan.run_once()
        await plan.skip_time_until(lambda: plan.is_merged(APP_PULL))

        assert plan.run_git("web", "rev-parse", "main:lib") == plan.run_git("api", "rev-parse", "develop")
        assert plan.run_git("api", "rev-parse", "main") == main
        assert plan.lab.is_closed(LIBRARY_ISSUE, APP_ISSUE)


@pytest.mark.parametrize("followed", ["develop", pytest.param("", marks=pytest.mark.long)])
async def test_lock_moves_only_if_its_requirement_follows_the_librarys_base(tmp_path, followed):
    async with open_pinned_plan(tmp_path, UvGitKit, policy=POLICY) as plan:
        await plan.lab.push_as_person("api", await plan.clone("api"), "HEAD:refs/heads/develop")
        app = await plan.clone("web")
        manifest = re.sub(
            r', rev = "\w+"', followed and f', branch = "{followed}"', (app / "pyproject.toml").read_text()
        )
        (app / "pyproject.toml").write_text(manifest)
        await plan.act_as_person(plan.kit.run, app, "uv", "lock")
        commit_files(app, {})
        await plan.lab.push_as_person("web", app, "HEAD:main")
        await plan.run_once()
        reviewed = plan.get_branch().head

        await plan.merge_library_by_hand()
        await plan.skip_minutes(2)
        await plan.run_once()

        changed = plan.run_git("web", "diff", "--name-only", reviewed, plan.get_branch().head).split()
        assert changed == (["uv.lock"] if followed else [])
        logs = "".join(log.read_text() for log in plan.machine.parts.folder.root.rglob("*.log"))
        assert ("follows the branch main. Bring the work there" in logs) == (not followed)


async def test_doctor_names_a_missing_base_although_no_work_awaits_agents(machine):
    async with machine.lab.command("doctor", "--quick") as running:
        _, report = await running

    assert "there is no branch develop, so no work starts: push it, or correct `base_branches`" in report
    assert "not all was checked" not in report


async def test_brief_and_issue_name_the_missing_base_and_its_key(machine):
    issue = machine.lab.open("api", "Add a table")

    assert await machine.run_once("echo 1 > table.txt") == ["clone-failed"]

    async with machine.lab.command("brief") as running:
        _, brief = await running
    for text in (" ".join(brief.split()), machine.lab.comments(issue)[-1]):
        assert "has no branch `develop`" in text
        assert "`base_branches`" in text
    assert "disk" not in brief


async def test_brief_and_issue_name_a_sibling_whose_base_is_missing(machine):
    machine.configure(repositories={"shop/web": RepositorySteps(siblings=("shop/api",))})
    issue = machine.lab.open("web", "Add a table")

    assert await machine.run_once("echo 1 > table.txt") == ["clone-failed"]

    async with machine.lab.command("brief") as running:
        _, brief = await running
    for text in (" ".join(brief.split()), machine.lab.comments(issue)[-1]):
        assert "`shop/api` has no branch `develop`" in text
        assert "`base_branches`" in text
    assert any("shop/api has no branch develop: push it" in event.detail for event in machine.events)
