"""Commands that could tell nothing new are not run, with real git and a real shell."""

import os
from copy import replace

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import USER, shop
from bot.lab.sandbox import acts
from bot.runner.agents.accepted_tests import replace_accepted_commands
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import load_accepted_tests, locate_unproven_commands
from bot.runner.testing.base_results import fetch_base_tip
from bot.runner.testing.baselines import prepare_base, run_suite_on_base
from bot.runner.testing.judging import CommitJudge
from bot.toolchains.project_command import place_in_root
from tests.runner.earlier_tests.harness import list_deliveries, push_to_base, read_last_proof
from tests.runner.machine import CODE_SHARING_POLICY, open_machine

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
long = pytest.mark.long

BUILD = ("sh", "build.sh")


def add_build(machine, folder, script, *, is_proposed=True):
    """Give the base a build that notes its runs, and return a function that counts them."""
    push_to_base(machine, {"build.sh": f"echo run >> {folder}/runs\n{script}\n"})
    settings = machine.parts.settings
    settings["XDG_CONFIG_HOME"] = str(folder / "config")
    replace_accepted_commands("shop/api", RepositorySteps(test=place_in_root(BUILD)), settings, is_proposal=is_proposed)
    machine.configure(accepted=load_accepted_tests(settings), unproven=locate_unproven_commands(settings))
    return lambda: len((folder / "runs").read_text().split())


@pytest.mark.parametrize("path", ["shop.py", pytest.param("notes.md", marks=long)])
async def test_command_whose_program_is_missing_runs_once_and_the_pull_request_names_that(machine, tmp_path, path):
    count_runs = add_build(machine, tmp_path, "absent-builder")

    assert await machine.run_once(f"echo '# absent' > {path}", []) == ["pull-request"]

    ((pull,),) = machine.lab.pulls().values()
    assert (count_runs(), "install `absent-builder`" in pull.body) == (1, True)


@long
@pytest.mark.parametrize(("path", "runs_on_work"), [("notes.md", 0), ("shop.py", 2)])
async def test_documents_alone_skip_a_proposal_that_has_failed_on_the_base(machine, tmp_path, path, runs_on_work):
    count_runs = add_build(machine, tmp_path, "false")

    assert await machine.run_once(f"echo '# work' > {path}", []) == ["pull-request"]

    assert count_runs() == 2 + runs_on_work  # Code is tried in the agent's workspace too.


@long
async def test_work_that_ends_the_use_of_a_missing_program_is_tested(machine, tmp_path):
    push_to_base(machine, {"site/steps": "absent-builder\n"})
    add_build(machine, tmp_path, 'eval "$(cat site/*)"')

    assert await machine.run_once("echo true > site/steps", []) == ["pull-request"]

    assert read_last_proof(machine).comparison.mended == ("sh build.sh",)


@long
async def test_work_that_begins_to_call_a_missing_program_has_a_new_failure(machine, tmp_path):
    add_build(machine, tmp_path, "test ! -e notes.md || absent-builder", is_proposed=False)

    assert await machine.run_once("echo work > notes.md", [], attempts=1) == ["tests-failed"]


@long
async def test_program_that_only_the_agent_has_installed_is_tried_in_its_workspace(machine, tmp_path):
    push_to_base(machine, {".gitignore": "node_modules\n"})
    add_build(machine, tmp_path, "PATH=$PWD/node_modules/.bin:$PATH; absent-builder")
    install = "mkdir -p node_modules/.bin; cp /bin/true node_modules/.bin/absent-builder"

    assert await machine.run_once(f"{install}; echo '# work' > shop.py", []) == ["pull-request"]

    assert "only in the agent’s workspace" in machine.lab.pulls()["shop/api#1"][0].body


@long
async def test_newly_installed_program_lets_the_command_run_again(machine, tmp_path):
    (tmp_path / "bin").mkdir()
    machine.parts.environment["PATH"] = f"{tmp_path / 'bin'}{os.pathsep}{os.environ['PATH']}"
    add_build(machine, tmp_path, "absent-builder")
    agent = 'echo work > "${ECOS_ITEM#*#}.md"'
    assert await machine.run_once(agent, []) == ["pull-request"]
    assert "absent-builder" in machine.lab.pulls()["shop/api#1"][0].body
    (tmp_path / "bin/absent-builder").symlink_to("/bin/true")
    issue = machine.lab.open("api", "Add an index")

    assert await machine.run_once(agent, []) == ["pull-request"]

    assert "absent-builder" not in machine.lab.pulls()[issue][0].body


@long
async def test_brief_and_issue_name_the_program_for_which_a_repository_waits(machine, tmp_path):
    add_build(machine, tmp_path, "absent-builder", is_proposed=False)

    assert await machine.run_once("echo '# work' > shop.py", []) == ["base-failed"]

    async with machine.lab.command("brief") as running:
        _, brief = await running
    assert "needs the program `absent-builder`" in " ".join(brief.split())
    assert "need the program `absent-builder`" in machine.lab.comments("shop/api#1")[-1]


@long
@pytest.mark.parametrize(("path", "runs_again"), [("steps", True), ("other.py", False)])
async def test_sibling_that_ends_the_use_of_a_missing_program_lets_the_command_run_again(tmp_path, path, runs_again):
    async with open_machine(tmp_path, shop("api", "web", policy=CODE_SHARING_POLICY)) as machine:
        web = RepoName("shop", "web")
        machine.lab.act(acts.WriteFile(USER, web, "steps", "absent-builder\n"))
        machine.lab.open("api", "Add a page")
        machine.configure(siblings=("shop/web",))
        count_runs = add_build(machine, tmp_path, ". ../web/steps")
        agent = 'echo "# work" > "page${ECOS_ITEM#*#}.py"'
        assert await machine.run_once(agent, []) == ["pull-request"]
        machine.lab.act(acts.WriteFile(USER, web, path, "true\n"))
        issue = machine.lab.open("api", "Add an index")

        assert await machine.run_once(agent, []) == ["pull-request"]

        is_named = "absent-builder" in machine.lab.pulls()[issue][0].body
        assert (count_runs() > 1, is_named) == (runs_again, not runs_again)


@long
async def test_base_that_lacked_a_program_excuses_no_failure_of_a_run_that_has_found_it(machine, tmp_path):
    (tmp_path / "tools").mkdir()
    add_build(machine, tmp_path, f"PATH={tmp_path}/tools:$PATH; absent-builder && test ! -e wrong.py")
    assert await machine.run_once("echo '# work' > wrong.py", []) == ["pull-request"]
    (tmp_path / "tools/absent-builder").symlink_to("/bin/true")
    base = await prepare_base(machine.parts, await fetch_base_tip(machine.parts, "shop/api"), tmp_path / "log")
    work = replace(base.target, commit=list_deliveries(machine)[-1].commit)

    judgement = await CommitJudge(replace(base.tester, is_asked=True), work, base.surroundings, is_merge=True).judge()

    assert judgement.name_new_failures() == ["sh build.sh"]


@long
async def test_work_is_not_blamed_for_its_old_lack_of_a_program_that_the_base_has_found(machine, tmp_path):
    (tmp_path / "tools").mkdir()
    add_build(machine, tmp_path, f"PATH={tmp_path}/tools:$PATH; absent-builder", is_proposed=False)
    before = await fetch_base_tip(machine.parts, "shop/api")
    push_to_base(machine, {"shop.py": "# work\n"})
    base = await prepare_base(machine.parts, before, tmp_path / "log")
    work = replace(base.target, commit=(await fetch_base_tip(machine.parts, "shop/api")).commit)
    judge = CommitJudge(base.tester, work, base.surroundings, is_merge=True)
    assert (await judge.judge()).run.missing_programs == ("absent-builder",)
    (tmp_path / "tools/absent-builder").symlink_to("/bin/true")
    await run_suite_on_base(machine.parts, before, tmp_path / "log", with_tests=True)

    assert (await judge.judge()).run.has_passed
