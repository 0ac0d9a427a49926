"""ecos links a sibling in place of a pinned package, and keeps every trace of that out of what it publishes."""

import json

import pytest

from bot.basics.vocabulary import RepoName, Visibility
from bot.lab.runs.lab import TOKEN, USER
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.runner.agents.profile_keys import RepositorySteps, SharedPaths
from tests.runner.agents.jobs import skip_without_bubblewrap
from tests.runner.pins.harness import (
    APP_ISSUE,
    APP_PULL,
    LIBRARY_ISSUE,
    LIBRARY_PULL,
    PLAN,
    VersionFileKit,
    open_pinned_plan,
)
from tests.toolchains.kits.npm import NpmKit, format_manifest
from tests.toolchains.kits.submodules import SubmoduleKit
from tests.toolchains.kits.uv import UvKit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def test_agent_works_with_the_stand_in_which_is_named_but_never_published(tmp_path):
    async with open_pinned_plan(tmp_path, SubmoduleKit) as plan:
        test = " ".join(plan.kit.test[0])
        plan.run_after_agent(f"{test} && git commit -qam All && echo more >> ../api/test.py")

        assert await plan.run_once() == ["pull-request", "pull-request"]

        commit = plan.get_branch(LIBRARY_PULL).head
        [prompt] = plan.read_prompts()
        assert f"`../api` has unmerged work at commit {commit[:12]}. ecos has linked it" in prompt
        assert plan.run_git("web", "diff", "--name-only", "main", plan.get_branch().head) == "test.py"
        description = plan.lab.issue(APP_PULL).body
        assert f"`shop/api {commit[:12]}`" in description
        assert "`../api/test.py`" in description
        review = json.loads(await plan.run_command("plan", PLAN, "--json"))
        [delivery] = review["review"]["pull_requests"][1]["issues"][0]["deliveries"]
        assert delivery["tested"] == {
            "base": plan.run_git("web", "rev-parse", "main"),
            "siblings": [{"repository": "shop/api", "commit": commit, "stands_in_for": "lib"}],
            "only_in_workspace": False,
        }
        files = [path for path in plan.machine.parts.folder.root.rglob("*") if path.is_file()]
        assert [path for path in files if TOKEN.encode() in path.read_bytes()] == []


@pytest.mark.parametrize("kit", [UvKit, pytest.param(NpmKit, marks=pytest.mark.long)])
async def test_workspace_with_a_local_file_has_its_stand_in(tmp_path, kit):
    source = tmp_path / "web.env"
    source.write_text("MODE=practice\n")
    async with open_pinned_plan(tmp_path, kit) as plan:
        plan.machine.configure(repositories={"shop/web": RepositorySteps(local_files={".env": str(source)})})
        plan.run_after_agent(f"test -f .env && {' '.join(plan.kit.test[0])} && touch '{tmp_path}/passed'")

        assert await plan.run_once() == ["pull-request", "pull-request"]

        [prompt] = plan.read_prompts()
        assert (tmp_path / "passed").exists()
        assert "ecos has linked it" in prompt
        assert "failed" not in prompt.partition("## Other repositories")[2]


@pytest.mark.long
async def test_next_agent_is_told_that_its_edit_of_a_sibling_was_undone(tmp_path):
    async with open_pinned_plan(tmp_path, VersionFileKit) as plan:
        plan.machine.configure(link=VersionFileKit.link)
        plan.lab.scripts.set(
            APP_ISSUE,
            Step(write={"../api/halves.py": "THIRD = 1\n", "../api/__pycache__/halves.pyc": ""}),
            Step(write=plan.kit.app_change),
        )

        assert await plan.run_once() == ["pull-request", "no-change", "pull-request"]

        undone = plan.read_prompts()[1].partition("## Changes that are not published")[2]
        assert "> In another repository: ../api/halves.py\n" in undone
        assert "pycache" not in undone


@pytest.mark.long
async def test_retest_after_a_repair_of_the_library_uses_its_new_code(tmp_path):
    async with open_pinned_plan(tmp_path, VersionFileKit) as plan:
        # Like some package managers, this link keeps what it has installed before.
        link = ("sh", "-c", "[ -e vendor/kept ] || cp {sibling}/halves.py vendor/kept; cp vendor/kept vendor/halves.py")
        plan.machine.configure(link=(link,))
        await plan.run_once()
        renamed = Step(write={"halves.py": "DOUBLE = 2\nHALVE = 0.5\n"})
        plan.lab.scripts.set(LIBRARY_ISSUE, renamed)
        plan.lab.scripts.set(APP_ISSUE, Step(write={"test.py": "from vendor.halves import HALVE\n"}))
        plan.run_after_agent(" ".join(plan.kit.test[0]))
        plan.lab.comment(LIBRARY_PULL, "/ecos repair rename it")

        assert await plan.run_once() == ["pull-request", "pull-request"]

        assert "cannot import name 'HALF'" in plan.read_prompts()[1]
        repair, retest = (event.detail for event in plan.machine.events if event.event == "claimed")
        assert repair == "a repair was asked for"
        assert "its tests must run again" in retest


@pytest.mark.long
async def test_link_that_fails_uses_no_attempt_and_is_named(tmp_path):
    async with open_pinned_plan(tmp_path, VersionFileKit) as plan:
        plan.machine.configure(link=(("ls", "{sibling}/missing"),))

        assert await plan.run_once() == ["pull-request", "setup-failed"]

        assert plan.read_prompts() == []
        brief = (await plan.run_command("brief")).replace("`", "")
        assert "library cannot be installed in it with ls ../api/missing" in brief
        assert "--ask-agent" not in brief


async def test_private_dependency_is_not_served_to_a_public_repository_and_access_is_named(tmp_path):
    async with open_pinned_plan(tmp_path, SubmoduleKit, together=False) as plan:
        plan.lab.act(acts.ChangeVisibility(USER, RepoName("shop", "web"), Visibility.PUBLIC))
        plan.lab.act(acts.CloseIssue(USER, RepoName("shop", "api"), 2))

        assert await plan.run_once() == ["setup-failed"]

        assert [*plan.machine.parts.folder.work_folder.glob("*/mirror")] == []
        assert any("it has no access to shop/api" in event.detail for event in plan.machine.events)
        brief = (await plan.run_command("brief")).replace("`", "")
        assert "has no access to the git dependency shop/api" in brief


async def test_served_copy_takes_no_push_and_its_address_is_refused_in_any_file(tmp_path):
    async with open_pinned_plan(tmp_path, SubmoduleKit) as plan:
        plan.machine.configure(allow=("*",))
        plan.run_after_agent("! git -C lib push origin HEAD:refs/heads/new && git -C lib remote -v > notes.txt")

        assert await plan.run_once(attempts=1) == ["pull-request", "refused"]

        assert any("notes.txt has the address of the runner's copy" in event.detail for event in plan.machine.events)


@pytest.mark.long
async def test_stand_in_and_private_dependency_work_inside_bubblewrap(tmp_path):
    skip_without_bubblewrap()
    async with open_pinned_plan(tmp_path, SubmoduleKit) as plan:
        plan.machine.configure(bubblewrap=SharedPaths(write=(str(plan.lab.scripts.folder),)))

        assert await plan.run_once() == ["pull-request", "pull-request"]


@pytest.mark.long
async def test_agent_keeps_its_stand_in_after_its_path_to_the_sibling_was_refused(tmp_path):
    async with open_pinned_plan(tmp_path, UvKit) as plan:
        undo = "git checkout origin/main -- pyproject.toml uv.lock"
        test = " ".join(plan.kit.test[0])
        plan.run_after_agent(f'if [ "$ECOS_ATTEMPT" = 1 ]; then uv add ../api; else {undo} && {test}; fi')

        assert await plan.run_once() == ["pull-request", "refused", "pull-request"]

        assert "ecos has linked it already" in plan.read_prompts()[1]


@pytest.mark.long
@pytest.mark.parametrize(("exit_code", "ending"), [(0, "pull-request"), (1, "setup-failed")])
async def test_workspace_and_tests_share_one_build_whose_failure_uses_no_attempt(tmp_path, exit_code, ending):
    async with open_pinned_plan(tmp_path, NpmKit) as plan:
        scripts = {"test": "node test.js", "build": f"echo built >> '{tmp_path}/builds'; exit {exit_code}"}
        files = plan.kit.library_change | {"package.json": format_manifest("lib", "1.1.0", scripts=scripts)}
        plan.lab.scripts.set(LIBRARY_ISSUE, Step(write=files))
        plan.run_after_agent("npm test")

        assert await plan.run_once() == ["pull-request", ending]

        if exit_code:
            assert plan.read_prompts() == []
            assert "link.cjs build lib" in await plan.run_command("brief")
        else:
            assert (tmp_path / "builds").read_text() == "built\n"
