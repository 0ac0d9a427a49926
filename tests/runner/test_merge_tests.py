"""Right before a merge, a runner tests its result with real git, unless the same files have passed already."""

import asyncio
import json
from copy import replace

import pytest

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.agents.local_jobs import LocalJobs
from bot.features.pulls.merging.operations import LIST_OPERATION
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.runs.lab import PROFILE
from bot.lab.runs.scripts import Step
from bot.record.merge_tests import MergeTestRegistration
from bot.record.plain import to_plain
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.jobs.kinds.merge_test import run_job
from bot.runner.jobs.session import JobSession
from bot.runner.slots import AgentRunner
from bot.runner_api import runs
from bot.runner_api.jobs import JobInput, LeasedJob, ReportJob, TakeJob
from bot.runner_api.merge_tests import PullHead
from bot.runner_api.operations import REPORT_JOB, TAKE_JOB
from bot.toolchains.project_command import place_in_root
from tests.end_to_end.process import ecos
from tests.runner.merge_tests_harness import RENAMED, Morning, open_morning
from tests.runner.pins.harness import APP_ISSUE, APP_PULL, LIBRARY_PULL, PLAN, open_pinned_plan
from tests.runner_calls import EVERYBODY
from tests.toolchains.kits.submodules import SubmoduleKit

pytestmark = pytest.mark.anyio
CALL = {"call.sh": "height\n"}


@pytest.fixture
async def morning(tmp_path):
    async with open_morning(tmp_path) as opened:
        yield opened


@pytest.mark.slow
@pytest.mark.parametrize("method", ["squash", pytest.param("merge", marks=pytest.mark.long)])
async def test_plan_in_which_nothing_has_moved_is_merged_without_a_test_or_a_runner(tmp_path, method):
    async with open_morning(tmp_path, merge_methods=(method,)) as morning:
        await morning.run_once()

        listed = await morning.request_merge()
        await morning.skip_minutes(3)

        assert [row.tester for row in listed.pulls] == [PROFILE, PROFILE]
        assert morning.is_merged(APP_PULL)
        assert morning.kit.count_test_runs() == 2


@pytest.mark.long
@pytest.mark.parametrize("moved", ["library's base", "library's branch", "base", "branch"])
async def test_commit_that_breaks_the_app_stops_the_plan_until_an_agent_has_repaired_it(morning, moved):
    await morning.run_once()
    repository, pull = ("api", LIBRARY_PULL) if "library" in moved else ("web", APP_PULL)
    branch = "main" if "base" in moved else morning.get_branch(pull).ref.name
    await morning.push(repository, RENAMED, branch)

    await morning.merge()

    assert not morning.is_merged(APP_PULL)
    assert not morning.is_merged(LIBRARY_PULL)
    assert f"ecos run logs '{APP_PULL}'" in morning.lab.comments(PLAN)[-1]
    assert "not found" in morning.machine.parts.folder.get_issue_files(APP_PULL).log.read_text()
    listed = await morning.machine.parts.bot.call(LIST_OPERATION, ListMerge(PLAN, only_request=True))
    assert any("Newly failing: `sh -ec" in row.note for row in listed.request)
    assert "Next: " in morning.lab.comments(PLAN)[-1]
    assert "waits for the repair" in morning.lab.comments(PLAN)[-1]
    morning.lab.scripts.set(APP_ISSUE, Step(write={"show.sh": ". ../api/a.sh; level\n"}))
    assert await morning.run_once() == ["pull-request"]
    assert "not found" in morning.read_prompts()[-1]
    assert await morning.merge() == ["merged", "merged"]


@pytest.mark.long
async def test_harmless_commit_on_the_librarys_base_costs_one_test_for_each_pull_request(morning):
    await morning.run_once()
    await morning.push("api", {"notes": ""})
    head = morning.get_branch(LIBRARY_PULL).head

    assert await morning.merge() == ["merged", "merged"]

    assert morning.kit.count_test_runs() == 4
    assert morning.get_branch(LIBRARY_PULL).head == head


@pytest.mark.slow
async def test_of_two_pull_requests_that_conflict_in_meaning_only_one_is_merged(morning):
    for files in (RENAMED, CALL):
        await morning.open_by_hand(files, f"Part-Of: {PLAN}")

    assert sorted(await morning.merge()) == ["checks-failed", "merged"]

    await morning.check_fresh_clone("api")


@pytest.mark.long
async def test_dependent_in_the_same_repository_is_tested_on_top_of_its_dependency(morning):
    first = await morning.open_by_hand(RENAMED, f"Part-Of: {PLAN}")
    await morning.open_by_hand({"call.sh": "level\n"}, f"Part-Of: {PLAN}\nDepends-On: {first}")

    assert await morning.merge() == ["merged", "merged"]


@pytest.mark.long
async def test_dependent_that_conflicts_with_its_dependency_stops_before_any_merge(morning):
    first = await morning.open_by_hand(RENAMED, f"Part-Of: {PLAN}")
    await morning.open_by_hand({"a.sh": ":\n"}, f"Part-Of: {PLAN}\nDepends-On: {first}")

    assert "merged" not in await morning.merge()

    assert "conflict" in morning.lab.comments(PLAN)[-1]


@pytest.mark.long
async def test_commit_that_moves_a_pin_is_tested_with_a_base_that_has_moved_meanwhile(tmp_path):
    async with open_morning(tmp_path, SubmoduleKit) as morning:
        guard = ("sh", "-c", "[ ! -e whole ] || ! grep half test.py")
        morning.machine.configure(test=(*morning.kit.test, guard))
        await morning.offer_tests()
        await morning.run_once()
        await morning.request_merge()
        await morning.skip_minutes(2)
        assert morning.is_merged(LIBRARY_PULL), "nothing had moved"
        await morning.push("web", {"whole": ""})

        # The base is taken in before the pin moves, so it is the move that fails.
        assert await morning.finish_merge() == ["merged", "dependency"]


@pytest.mark.long
async def test_moved_library_stands_in_for_its_pin_in_the_test_before_its_merge(tmp_path):
    async with open_morning(tmp_path, SubmoduleKit) as morning:
        await morning.run_once()
        await morning.push("api", {"notes": ""})

        assert await morning.merge() == ["merged", "merged"]

        await morning.check_fresh_clone("web")


@pytest.mark.long
@pytest.mark.parametrize(("test", "reason"), [((("false",),), "the base"), ((), "the runner had no test command")])
async def test_merge_that_turns_out_to_be_untestable_stops_and_a_new_request_covers_that(morning, test, reason):
    pull = await morning.open_by_hand(CALL)
    morning.machine.configure(test=test)

    assert await morning.merge(pull) == ["checks-failed"]
    assert await morning.merge(pull) == ["merged"]

    assert reason in (await morning.find_request_row(pull, pull)).note
    assert reason in morning.lab.comments(pull)[-1]


@pytest.mark.slow
async def test_merge_waits_while_the_packages_cannot_be_installed(morning, tmp_path):
    pull = await morning.open_by_hand(CALL)
    installer = tmp_path / "npm"
    morning.machine.configure(setup=((str(installer), "ci"),))
    await morning.request_merge(pull)
    for exit_code in (1, 0):  # At first, the program is missing.
        await morning.do_jobs()
        await morning.skip_minutes(1)
        assert "Retrying" in (await morning.find_request_row(pull, pull)).note
        installer.write_text(f"#!/bin/sh\nexit {exit_code}\n")
        installer.chmod(0o755)

    assert await morning.finish_merge(pull) == ["merged"]


async def test_runner_tests_no_fork_and_no_other_head_and_an_issues_token_reports_nothing(morning):
    fork = morning.lab.issue(await morning.open_by_hand(RENAMED, fork=True))
    pull = await morning.open_by_hand(CALL)
    await morning.request_merge(pull)
    await morning.skip_minutes(1)
    parts = morning.machine.parts
    [job] = await morning.machine.visitor.list_inputs("merge_test")

    for number in (fork.at.number, job.number):
        head = PullHead(fork.at.repo, number, fork.branch.head)
        order = JobInput(1, to_plain(replace(job, heads=(head,))))
        session = JobSession(
            parts.bot, LeasedJob(lease="none", kind="", subject=pull, profile=PROFILE, order=order), {}, print
        )
        session.parts = parts
        await run_job(session)
    assert morning.kit.count_test_runs() == 0

    token = (await morning.machine.claim_issue("true")).spec.issue_token
    for operation, request in ((TAKE_JOB, TakeJob(runner="agent")), (REPORT_JOB, ReportJob(lease="any"))):
        with pytest.raises((Misconfigured, UserMistake), match="token"):
            await parts.bot.call(operation, request, token)


@pytest.mark.long
async def test_runner_that_waits_for_work_tests_merges_until_it_is_stopped(morning):
    bot = morning.machine.parts.bot
    await bot.call(TAKE_JOB, TakeJob(runner="up"))
    first = await morning.open_by_hand(CALL)
    second = await morning.open_by_hand(RENAMED)
    runner = AgentRunner(morning.machine.parts, runs.Next(PROFILE, "laptop", EVERYBODY, issue=APP_ISSUE))
    running = asyncio.create_task(runner.run())
    while not (await bot.call(LIST_OPERATION, ListMerge(first))).pulls[0].tester:
        await morning.lab.stage.rest()

    await morning.request_merge(first)
    await morning.skip_time_until(lambda: morning.is_merged(first))
    runner.stop()
    await running

    assert morning.kit.count_test_runs() == 1
    assert "no runner" in (await bot.call(LIST_OPERATION, ListMerge(second))).pulls[0].test


@pytest.mark.long
async def test_runner_with_once_takes_a_requested_merge_through_tests_and_a_pin_to_its_end(tmp_path):
    async with open_pinned_plan(tmp_path, SubmoduleKit) as plan:
        morning = Morning(plan.machine, plan.kit, plan.folder)
        await morning.run_once()
        for repository in ("api", "web"):
            await morning.push(repository, {"notes": ""})
        await morning.request_merge()

        await AgentRunner(morning.machine.parts, runs.Next(PROFILE, "laptop", EVERYBODY), once=True).run()

        await morning.lab.stage.rest()
        assert morning.is_merged(APP_PULL)


@pytest.mark.long
async def test_merge_command_without_a_runner_says_what_waits_and_its_request_stands(morning, tmp_path):
    await morning.run_once()
    await morning.push("api", {"notes": ""})
    elsewhere = morning.lab.environment() | {"XDG_STATE_HOME": str(tmp_path / "new")}

    code, printed, error = await ecos(elsewhere, "merge", PLAN, "--yes", "--json")

    result = json.loads(printed)
    assert (code, result["ok"], result["waits_for_runner"]) == (1, False, True)
    assert "no runner is connected" in error
    assert await morning.finish_merge() == ["merged", "merged"]


@pytest.mark.parametrize("general", [(), (("make",),)])
def test_offer_covers_exactly_the_repositories_that_have_a_test_command(general):
    tested = RepositorySteps(test=place_in_root(("make",)))
    untested = RepositorySteps(test=())
    unset = RepositorySteps()
    repositories = {"a/x1": tested, "a/*": tested, "a/x*": untested, "a/y*": unset, "a/z": unset}
    accepted = {"a/x2": tested, "b/c": tested}
    profile = AgentLaunchProfile(PROFILE, test=place_in_root(*general), repositories=repositories, accepted=accepted)

    registration = MergeTestRegistration(PROFILE, profile.list_test_patterns())

    for name in ("A/X1", "a/x2", "a/x3", "a/y", "a/z", "b/c", "b/d"):
        assert registration.covers(name) == bool(profile.test_commands_for(name)), name
        assert registration.find_pattern(name).commands_digest == profile.digest_commands_for(name), name
    assert profile.digest_commands_for("a/x1") != profile.digest_commands_for("a/x3")


@pytest.mark.long
async def test_list_says_that_tests_which_need_the_agents_workspace_cannot_run(morning):
    await morning.push("api", {".gitignore": "installed\n"})
    await morning.machine.run_once("touch installed work", "test -e installed", issue="shop/api#2")

    listed = await morning.request_merge(LIBRARY_PULL)

    assert "need the agent's workspace" in listed.pulls[0].test
    assert await morning.finish_merge(LIBRARY_PULL) == ["merged"]


@pytest.mark.long
async def test_branches_that_must_be_up_to_date_get_their_base_and_their_pin(tmp_path):
    async with open_morning(tmp_path, SubmoduleKit) as morning:
        world = morning.lab.stage.world
        repositories = world.store.repositories
        strict = {key: replace(repo, is_strict=True) for key, repo in repositories.items()}
        world.store = replace(world.store, repositories=repositories.update(strict))
        await morning.run_once()
        for repository in ("api", "web"):
            await morning.push(repository, {"notes": ""})

        assert await morning.merge() == ["merged", "merged"]

        assert morning.run_git("web", "log", "-1", "--format=%s", "main^2").startswith("Update the pin")
        assert morning.run_git("web", "rev-list", "main^2..main^1").strip() == ""
        await morning.check_fresh_clone("web")


@pytest.mark.slow
async def test_up_withdraws_its_offer_for_a_profile_that_is_gone(morning):
    pull = await morning.open_by_hand(CALL)
    bot = morning.machine.parts.bot
    assert (await bot.call(LIST_OPERATION, ListMerge(pull))).pulls[0].tester

    await asyncio.to_thread(LocalJobs(morning.lab.environment(), print).do_due_jobs)

    assert "no runner" in (await bot.call(LIST_OPERATION, ListMerge(pull))).pulls[0].test


@pytest.mark.long
async def test_base_that_the_plans_own_library_has_broken_excuses_no_failure(morning):
    await morning.push("web", {"use.sh": ". ../api/a.sh; height\n"})
    await morning.run_once()
    await morning.push("api", RENAMED, morning.get_branch(LIBRARY_PULL).ref.name)
    assert await morning.merge(LIBRARY_PULL) == ["merged"]
    await morning.skip_minutes(30)

    assert await morning.merge() == ["checks-failed"]

    mended = dict.fromkeys(("use.sh", "show.sh"), ". ../api/a.sh; level\n")
    morning.lab.scripts.set(APP_ISSUE, Step(write=mended))
    assert await morning.run_once() == ["pull-request"]
    assert await morning.merge() == ["merged"]


@pytest.mark.long
async def test_base_that_failed_before_the_plans_merges_still_excuses_a_failure(morning):
    await morning.run_once()
    await morning.push("web", {"use.sh": "false\n"})
    assert await morning.merge(LIBRARY_PULL) == ["merged"]

    assert await morning.merge() == ["checks-failed"], "the list has not said that the command checks nothing"
    assert await morning.merge() == ["merged"]
