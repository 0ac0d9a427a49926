"""The copies of other repositories beside a workspace."""

import subprocess
from copy import replace

import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import RepoName, Visibility
from bot.lab.runs.lab import USER, shop
from bot.lab.sandbox import acts
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import SharedPaths
from bot.runner.agents.profiles import load_profile
from bot.runner.git.work_folder import Copy
from bot.runner.libraries import siblings
from bot.runner_api.siblings import SiblingRepositories, SiblingRepository
from tests.choice import mark_long_except
from tests.runner.git.origin import FakeGitOrigin, publish_workspace, run_git_command, write_files
from tests.runner.machine import CODE_SHARING_POLICY, open_machine

pytestmark = pytest.mark.anyio


@pytest.mark.slow
async def test_private_sibling_copy_is_removed_when_the_working_repository_becomes_public(tmp_path):
    async with open_machine(tmp_path, shop("api", "web", policy=CODE_SHARING_POLICY)) as machine:
        lab, seen = machine.lab, tmp_path / "seen"
        lab.open("web", "Show it")
        machine.configure(siblings=("shop/api", "shop/missing"))
        agent = f"ls .. > {seen}; cat >> {seen}; echo $$ > work.txt"
        await machine.run_once(agent, "test ! -e work.txt", daily_attempts=1)
        assert seen.read_text().startswith("api\nweb\n")
        assert "`../api`" in seen.read_text()

        lab.act(acts.ChangeVisibility(USER, RepoName("shop", "web"), Visibility.PUBLIC))
        await machine.run_once(agent)
        assert seen.read_text().startswith("web\n")
        assert "api" not in seen.read_text().replace(str(tmp_path), "")
        private, missing = [event.detail for event in machine.events if "no copy" in event.detail]
        assert private.replace("shop/api", "shop/missing") == missing
        assert "share_code" in private


@pytest.mark.long
async def test_base_branch_is_tested_with_sibling_copies_of_closed_blockers_repositories(tmp_path):
    async with open_machine(tmp_path, shop("api", "web", policy=CODE_SHARING_POLICY)) as machine:
        blocker = machine.lab.open("api", "Add a table")
        machine.lab.open("web", "Show it", f"Depends-On: {blocker}")
        machine.lab.act(acts.CloseIssue(USER, RepoName("shop", "api"), 1))
        passed_in = tmp_path / "passed-in.txt"
        test = f"test -d ../api && test ! -e wrong.txt && pwd > '{passed_in}'"
        assert await machine.run_once("touch wrong.txt", test, attempts=1) == ["tests-failed"]
        assert "/wbase/" in passed_in.read_text()


@pytest.mark.long
async def test_second_sibling_repository_with_the_same_name_is_skipped_with_a_reason(machine, monkeypatch):
    web = machine.lab.stage.world.store.names[RepoName("shop", "web")]

    call_bot = machine.parts.bot.call_with_retry

    async def answer(*arguments, **options):
        real_answer = await call_bot(*arguments, **options)
        if not isinstance(real_answer, SiblingRepositories):
            return real_answer
        return SiblingRepositories((SiblingRepository("shop/web", web), SiblingRepository("other/Web", 9)))

    monkeypatch.setattr(machine.parts.bot, "call_with_retry", answer)
    parts = replace(machine.parts, report=machine.events.append)
    assert [copy.name for copy in await siblings.SiblingFetcher(parts, "shop/api").fetch([1])] == ["web"]
    assert "no copy of other/Web: ../Web is shop/web" in machine.events[0].detail


async def copy_own_repository(origin):
    remote = await origin.fetch_repository(None)
    clone = origin.runner().get_clone(remote)
    return Copy("api", clone, await clone.fetch_tip(remote, "ecos/plan-deleted"))


@pytest.mark.slow
async def test_modified_sibling_copy_is_restored_and_has_no_git_directory(tmp_path):
    origin = FakeGitOrigin(tmp_path)
    work, copy = await origin.open_prepared_workspace(), await copy_own_repository(origin)
    await work.place_siblings([copy])
    folder = work.path.parent / "api"
    untouched = (folder / ".github/workflows/ci.yml").stat().st_mtime_ns
    write_files(folder, {"a.txt": "two\n", "new/b.txt": "", ".git/config": "", "../other/c.txt": ""})
    await work.place_siblings([copy])
    assert sorted(path.name for path in folder.iterdir()) == [".github", "a.txt"]
    assert (folder / "a.txt").read_text() == "one\n"
    assert (folder / ".github/workflows/ci.yml").stat().st_mtime_ns == untouched
    assert not (folder.parent / "other").exists()
    await work.remove()
    assert not folder.parent.exists()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "needs_setup"),
    [({"built/added.js": ""}, False), ({"built/main.js": "changed"}, True), ({"built/main.js": None}, True)],
)
async def test_sibling_copy_keeps_untracked_files_only_as_the_setup_command_built_them(tmp_path, change, needs_setup):
    origin = FakeGitOrigin(tmp_path)
    origin.push("main", {".gitignore": "built/\n"})
    work, copy = await origin.open_prepared_workspace(), await copy_own_repository(origin)
    await work.place_siblings([copy])
    [folder] = work.siblings
    await work.begin_set_up()
    write_files(folder, {"built/main.js": "", "generated.js": ""})
    await work.finish_set_up()
    write_files(folder, change)

    await work.place_siblings([copy])

    kept = sorted(path.name for path in folder.rglob("*.js"))
    assert kept == ([] if needs_setup else ["generated.js", "main.js"])
    assert work.needs_setup == needs_setup


def test_git_in_a_sibling_copy_does_not_discover_an_enclosing_repository(tmp_path):
    run_git_command(tmp_path, "init")
    api = tmp_path / "7/w1/api"
    api.mkdir(parents=True)
    workspace = api.with_name("ecos-work")
    job = LaunchSpec(AgentLaunchProfile("mine"), "", workspace, tmp_path, tmp_path, tmp_path, {}, siblings=(api,))
    variables = job.build_environment(agent=True)
    for folder in (api, api.parent):
        ran = subprocess.run(("git", "status"), cwd=folder, env=variables, capture_output=True, check=False)
        assert b"not a git repository" in ran.stderr


@pytest.mark.slow
@pytest.mark.parametrize("has_siblings", mark_long_except([False, True], True))
async def test_workspace_at_the_path_of_an_earlier_release_keeps_its_unpublished_work(tmp_path, has_siblings):
    origin = FakeGitOrigin(tmp_path)
    first = await origin.open_prepared_workspace()
    await first.begin_set_up()
    write_files(first.path, {"installed/path": str(first.path)})
    await first.finish_set_up()
    write_files(first.path, {"unpublished.txt": "work\n"})
    room, earlier = first.path.parent, tmp_path / "runner/7/1"
    first.path.rename(earlier)
    room.rmdir()

    work = await origin.open_prepared_workspace()
    await work.place_siblings([await copy_own_repository(origin)] if has_siblings else [])
    assert (work.path / "../api/a.txt").exists() == has_siblings
    assert work.needs_setup == has_siblings
    assert earlier.exists() == (work.path / "installed").exists() != has_siblings
    await publish_workspace(work)
    assert run_git_command(origin.bare, "show", f"{work.branch}:unpublished.txt") == "work"


def test_sandbox_wrappers_mount_each_sibling_copy(tmp_path):
    api, lib = tmp_path / "api", tmp_path / "lib"
    profile = AgentLaunchProfile("mine", ("agent",), wrapper=("box", "-v", "{sibling}:{sibling}"))
    job = LaunchSpec(profile, "", tmp_path, tmp_path, tmp_path, tmp_path, {}, siblings=(api, lib))
    assert job.build_agent_command() == ("box", "-v", f"{api}:{api}", "-v", f"{lib}:{lib}", "agent")
    assert replace(job, siblings=()).build_agent_command() == ("box", "agent")
    boxed = replace(job, profile=AgentLaunchProfile("mine", ("agent",), bubblewrap=SharedPaths()))
    assert str(api) in boxed.build_fence_request(agent=True).write


def test_profile_siblings_can_be_set_per_repository_and_must_include_the_owner(tmp_path):
    file, environment = tmp_path / "profiles.yml", {"HOME": str(tmp_path)}
    file.write_text("claude: {siblings: [a/lib], repositories: {a/web: {siblings: [a/api]}}}")
    profile = load_profile("claude", file, environment)
    assert profile.get_siblings("a/web") == ("a/api",)
    assert profile.get_siblings("a/cli") == ("a/lib",)
    file.write_text("claude: {siblings: [../api]}")
    with pytest.raises(Misconfigured, match="with its owner"):
        load_profile("claude", file, environment)
