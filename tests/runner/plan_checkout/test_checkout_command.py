"""``ecos checkout`` gives clones in which the plan's work runs, and starts code only when it is told to."""

import asyncio
import base64
import json
import shutil

import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import RepoName
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.lab.runs.lab import PROFILE, REVIEWER, TOKEN, USER, run_lab, shop
from bot.lab.sandbox import acts
from bot.runner.folder import Folder
from bot.runner.plan_checkout.profiles import ProfileChooser
from bot.runner_api.plan_pulls import PlanPull
from tests.end_to_end.process import ecos
from tests.runner.git.origin import run_git_command, write_files
from tests.runner.pins.harness import APP_PULL, LIBRARY_PULL, PLAN, VersionFileKit, open_pinned_plan
from tests.toolchains.kits.cargo import CargoGitKit
from tests.toolchains.kits.go import GoKit
from tests.toolchains.kits.npm import NpmGitKit
from tests.toolchains.kits.pip import PipKit
from tests.toolchains.kits.pnpm import PnpmKit
from tests.toolchains.kits.submodules import SubmoduleKit
from tests.toolchains.kits.uv import UvGitKit

pytestmark = pytest.mark.anyio
API = RepoName("shop", "api")


def build_environment(lab):
    return lab.environment() | {"XDG_STATE_HOME": str(lab.folder / "state")}


def record_profile(lab, **keys):
    """Leave a profile as its runner does."""
    file = lab.folder / "profiles.yml"
    file.write_text(json.dumps({PROFILE: {"command": ["true"], **keys}}))
    folder = locate_runner_folder(build_environment(lab), None)
    folder.create_subfolders()
    folder.record_profile_source(PROFILE, file, has_wrapper="wrapper" in keys)


async def check_out(lab, folder, *options, item=PLAN):
    """Run the command, and return its JSON with the clones by their names."""
    code, output, errors = await ecos(build_environment(lab), "checkout", item, str(folder), "--json", *options)
    assert output, errors
    result = json.loads(output)
    assert code == (0 if result["ok"] else 1)
    return result | {clone["folder"]: clone for clone in result["clones"]} | {"printed": errors}


async def open_plan_with_pull(lab, author=USER):
    lab.person.merges = False
    lab.open("api", "Halves")
    lab.act(acts.OpenPull(author, API, "Half", f"Part-Of: {PLAN}", files={"half": "1"}))
    await lab.stage.rest()


@pytest.mark.slow
@pytest.mark.parametrize("author", [USER, REVIEWER])
async def test_set_up_gets_a_secret_variable_only_with_the_users_own_commits(tmp_path, author):
    folder = tmp_path / "try"
    async with run_lab(tmp_path / "lab", shop("api")) as lab:
        await open_plan_with_pull(lab, author)
        record_profile(lab, setup=["sh", "-c", "env > seen"], environment={"DB_PASSWORD": "plum-orchard-lantern"})

        result = await check_out(lab, folder, "--yes")

    assert ("DB_PASSWORD" in (folder / "api/seen").read_text()) is (author == USER)
    assert ("does not get DB_PASSWORD" in str(result["api"]["notes"])) is (author != USER)


@pytest.mark.slow
async def test_set_up_runs_only_with_yes_in_the_wrapper_and_no_token_is_left(tmp_path):
    folder = tmp_path / "try"
    async with run_lab(tmp_path / "lab", shop("api")) as lab:
        await open_plan_with_pull(lab)
        script = "env > seen; git config core.hooksPath hooks; touch .git/hooks/pre-commit"
        record_profile(lab, setup=["sh", "-c", script], wrapper=["env", "WRAPPED=yes"])

        assert script in (await check_out(lab, folder))["printed"]
        assert not (folder / "api/seen").exists()
        assert (await check_out(lab, folder, "--yes"))["ok"]

    assert "WRAPPED=yes" in (folder / "api/seen").read_text()
    assert "hooksPath" not in (folder / "api/.git/config").read_text()
    assert not (folder / "api/.git/hooks/pre-commit").exists()
    stored = b"".join(file.read_bytes() for file in folder.rglob("*") if file.is_file())
    assert TOKEN.encode() not in stored
    assert base64.b64encode(f"x-access-token:{TOKEN}".encode()) not in stored


def test_work_of_a_wrapped_or_unknown_profile_runs_with_no_other(tmp_path):
    file = tmp_path / "profiles.yml"
    file.write_text("boxed: {command: [agent], wrapper: [env]}\nplain: {command: [agent]}")
    folder = Folder(tmp_path / "runner")
    folder.create_subfolders()
    for name in ("boxed", "plain"):
        folder.record_profile_source(name, file, has_wrapper=name == "boxed")
    pulls = [
        PlanPull(f"shop/{name}", 1, is_merged=False, is_by_outsider=False, issues=(), profile=name)
        for name in ("boxed", "plain", "remote")
    ]
    chooser = ProfileChooser(pulls, folder, {"HOME": str(tmp_path)})

    chooser.check_may_run(chooser.choose_profile("shop/boxed"), ["shop/plain"])
    with pytest.raises(Misconfigured, match="outside its isolation"):
        chooser.check_may_run(chooser.choose_profile("shop/plain"), ["shop/boxed"])
    with pytest.raises(Misconfigured, match="unknown here"):
        chooser.choose_profile("shop/remote")


@pytest.mark.long
async def test_pulls_of_one_repository_are_combined_without_forks_and_conflicts(tmp_path):
    folder = tmp_path / "try"
    async with run_lab(tmp_path / "lab", shop("api")) as lab:
        await open_plan_with_pull(lab)
        for name in ("third", "half", "fork"):
            lab.act(acts.OpenPull(USER, API, name, f"Part-Of: {PLAN}", files={name: "2"}, fork=name == "fork"))
        idle_plan = lab.open("api", "Quarters")
        await lab.stage.rest()

        code, _, errors = await ecos(build_environment(lab), "checkout", idle_plan, str(folder))
        assert (code, "nothing to check out" in errors, folder.exists()) == (1, True, False)
        result = await check_out(lab, folder)
        assert (await check_out(lab, folder))["api"]["message"] == "up to date"

    assert [row["item"] for row in result["left_out"]] == ["shop/api#4", "shop/api#5"]
    assert run_git_command(folder / "api", "ls-files").split() == ["README.md", "half", "third"]


@pytest.mark.long
@pytest.mark.parametrize("kit_class", [UvGitKit, NpmGitKit, SubmoduleKit, PipKit, PnpmKit, GoKit, CargoGitKit])
async def test_printed_commands_pass_with_the_link_and_nothing_can_be_committed(tmp_path, kit_class):
    folder = tmp_path / "try"
    async with open_pinned_plan(tmp_path, kit_class) as plan:
        kit = plan.kit
        await plan.run_once()
        record_profile(plan.lab, setup=kit.setup, test=kit.test, environment=kit.environment)

        for message in ("cloned", "updated"):
            result = await check_out(plan.lab, folder, "--yes")

            assert (result["ok"], result["web"]["message"]) == (True, message), result
            for name, pull in (("api", LIBRARY_PULL), ("web", APP_PULL)):
                run_git_command(folder / name, "add", "--all")
                assert run_git_command(folder / name, "status", "--porcelain") == ""
                await plan.push(name, {"NEWS": message}, plan.get_branch(pull).ref.name)
            await asyncio.to_thread(kit.run, tmp_path, "sh", "-ec", "\n".join(result["web"]["try_with"]))


@pytest.mark.long
async def test_set_up_is_refused_while_a_submodule_has_edits(tmp_path):
    folder = tmp_path / "try"
    async with open_pinned_plan(tmp_path, SubmoduleKit) as plan:
        await plan.run_once()
        record_profile(plan.lab, setup=plan.kit.setup, test=plan.kit.test)
        await check_out(plan.lab, folder, "--yes")
        write_files(folder, {"web/lib/test.py": "mine"})

        result = await check_out(plan.lab, folder, "--yes")

    assert (result["web"]["setup"], (folder / "web/lib/test.py").read_text()) == ("refused", "mine")


@pytest.mark.long
async def test_single_pull_gets_its_library_also_after_that_is_merged(tmp_path):
    folder = tmp_path / "try"
    async with open_pinned_plan(tmp_path, VersionFileKit) as plan:
        kit = plan.kit
        plan.machine.configure(link=kit.link)
        await plan.run_once()
        record_profile(plan.lab, setup=kit.setup, test=kit.test, link=kit.link)
        assert (await check_out(plan.lab, folder, item=APP_PULL))["api"]["pull_requests"] == [3]
        await plan.merge_library_by_hand(squash=True)
        shutil.rmtree(folder / "web")

        result = await check_out(plan.lab, folder, "--yes", item=APP_PULL)

    assert (result["ok"], result["api"]["branch"]) == (True, "main")
    assert "HALF" in (folder / "web/vendor/halves.py").read_text()


@pytest.mark.long
async def test_second_set_up_with_npm_links_the_persons_edit_of_the_library(tmp_path):
    folder = tmp_path / "try"
    async with open_pinned_plan(tmp_path, NpmGitKit) as plan:
        kit = plan.kit
        await plan.run_once()
        record_profile(plan.lab, setup=kit.setup, test=kit.test, environment=kit.environment)
        await check_out(plan.lab, folder, "--yes")
        sources = {name: text for name, text in kit.library_change.items() if name.endswith("js")}
        write_files(folder / "api", {name: f"{text}// mine\n" for name, text in sources.items()})

        await check_out(plan.lab, folder, "--yes")

    assert any("// mine" in file.read_text() for file in folder.glob("web/node_modules/**/*.js"))


@pytest.mark.long
async def test_default_branch_with_an_old_pin_gets_no_stand_in(tmp_path):
    folder = tmp_path / "try"
    async with open_pinned_plan(tmp_path, VersionFileKit) as plan:
        kit = plan.kit
        plan.machine.configure(link=kit.link)
        await plan.run_once()
        record_profile(plan.lab, setup=kit.setup, test=kit.test, link=kit.link)
        await plan.merge_library_by_hand()
        for act in (acts.MarkReady, acts.MergePull):
            plan.lab.act(act(USER, RepoName("shop", "web"), 2))
        await plan.lab.stage.rest()

        result = await check_out(plan.lab, folder, "--yes")

    assert (result["ok"], result["web"]["branch"]) == (True, "main")
    assert "HALF" not in (folder / "web/vendor/halves.py").read_text()
