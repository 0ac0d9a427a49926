"""Once a library is merged, the pull request that pins it must pass without the stand-in before it is merged."""

import asyncio
import json

import pytest

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import RepoName
from bot.cli.agents.local_jobs import LocalJobs
from bot.features.pulls.merging.request.arguments import NamedRelease
from bot.lab.git_hosting.push_rules import PushRules
from bot.lab.runs.lab import PROFILE, USER
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.runner.attempt import judge
from bot.runner.jobs.kinds import pin
from bot.runner_api.pins import PassedTests, PinTarget, ReportPins
from tests.runner.git.origin import commit_files, run_git_command, write_files
from tests.runner.pins.harness import APP_ISSUE, APP_PULL, LIBRARY_PULL, PLAN, VersionFileKit, open_pinned_plan
from tests.toolchains.kits.submodules import SubmoduleKit
from tests.toolchains.kits.uv import UvKit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.fixture
async def submodule(tmp_path):
    async with open_pinned_plan(tmp_path, SubmoduleKit) as plan:
        yield plan


@pytest.fixture
async def released(tmp_path):
    """Yield a plan whose library is merged, and whose app needs a release of it."""
    async with open_pinned_plan(tmp_path, VersionFileKit) as plan:
        plan.machine.configure(link=VersionFileKit.link, pin=VersionFileKit.pin)
        assert await plan.run_once() == ["pull-request", "pull-request"]
        await plan.merge_library_by_hand()
        yield plan


def read_app_file(plan, path):
    return plan.run_git("web", "show", f"{plan.get_branch().head}:{path}")


def fail_ci(plan):
    plan.lab.act(acts.EndWorkflow(USER, RepoName("shop", "web"), "test", "failure", 2))


async def test_merge_waits_for_the_pin_even_despite_checks_and_then_covers_its_commit(submodule):
    plan = submodule
    await plan.run_once()
    listed = await plan.request_merge(despite_checks=True)
    assert [bool(row.pins) for row in listed.pulls] == [False, True]
    await plan.skip_time_until(lambda: plan.is_merged(LIBRARY_PULL))
    await plan.skip_minutes(2)
    assert not plan.is_merged(APP_PULL)
    note = (await plan.find_request_row()).note
    assert "the update of its pins, but no runner is connected" in note
    assert "`ecos merge` on the runner's machine" in note
    assert (await plan.find_request_row()).steps[1].words == "under way"

    assert await plan.run_once() == []

    await plan.skip_time_until(lambda: plan.is_merged(APP_PULL))
    assert plan.run_git("web", "rev-parse", "main:lib") == plan.run_git("api", "rev-parse", "main")
    note = (await plan.find_request_row()).note
    assert f"{plan.get_branch().head[:7]}` that updated its pins" in note
    assert (await plan.find_request_row()).steps[1].words == "updated"


async def test_request_does_not_cover_a_reported_pin_commit_that_changes_more(submodule):
    plan = submodule
    await plan.run_once()
    await plan.request_merge()
    await plan.skip_time_until(lambda: plan.is_merged(LIBRARY_PULL))
    branch = plan.get_branch()
    checkout = await plan.clone("web", branch.ref.name)
    merged = plan.run_git("api", "rev-parse", "main")
    run_git_command(checkout, "update-index", "--cacheinfo", f"160000,{merged},lib")
    commit = commit_files(checkout, {"test.py": "pass\n"})
    passed = PassedTests(commit=commit, base=branch.head)
    report = ReportPins(PROFILE, APP_PULL, branch.head, passed, (PinTarget("lib", merged),))

    assert await plan.machine.visitor.report("pin", APP_PULL, report)
    await plan.lab.push_as_person("web", checkout, f"HEAD:{branch.ref.name}")

    await plan.skip_minutes(2)
    assert (await plan.find_request_row()).stage == "new-commit"


async def test_pull_request_whose_attempt_never_reported_it_still_gets_its_pin(submodule, monkeypatch):
    plan = submodule
    open_pull = judge.open_or_update_pull

    async def lose_answer(parts, job, *arguments):
        pull = await open_pull(parts, job, *arguments)
        if job.item == APP_ISSUE:
            raise Outage("the answer was lost")
        return pull

    monkeypatch.setattr(judge, "open_or_update_pull", lose_answer)
    # Once the bot has found the push, it asks for one more test. The runner may or may not still be there for it.
    assert await plan.run_once() in (["pull-request", "push-failed"], ["pull-request", "push-failed", "pull-request"])

    listed = await plan.request_merge()

    assert [bool(row.pins) for row in listed.pulls] == [False, True]


async def test_pin_commit_is_not_pushed_with_a_commit_that_left_the_base_during_its_tests(submodule, monkeypatch):
    plan = submodule
    await plan.run_once()
    await plan.merge_library_by_hand()
    await plan.push("web", {"customers.csv": "name,card\n"})
    checkout = await plan.clone("web")
    build_commit = pin._PinJobRun._build_commit

    async def remove_dump_meanwhile(*arguments):
        await plan.lab.push_as_person("web", checkout, "+HEAD~:refs/heads/main")
        return await build_commit(*arguments)

    monkeypatch.setattr(pin._PinJobRun, "_build_commit", remove_dump_meanwhile)
    for _ in range(2):
        await plan.run_once()
        await plan.skip_minutes(1)

    head = plan.get_branch().head
    assert plan.run_git("web", "rev-parse", f"{head}:lib") == plan.run_git("api", "rev-parse", "main")
    assert not plan.run_git("web", "log", head, "--", "customers.csv")


async def test_pin_whose_push_is_refused_keeps_holding_the_merge(submodule):
    plan = submodule
    await plan.run_once()
    await plan.request_merge()
    await plan.skip_time_until(lambda: plan.is_merged(LIBRARY_PULL))
    plan.lab.git.rules = PushRules(protected_branches=(plan.get_branch().ref.name,))

    for _ in range(2):
        await plan.run_once()
        await plan.skip_minutes(1)

    assert ": `git push` fails" in (await plan.find_request_row()).note
    [job] = await plan.machine.visitor.list_inputs("pin")
    assert len(job.finished_commits) == 2, "either try may have reached GitHub after all"


@pytest.mark.long
async def test_git_pin_moves_past_the_merged_commit_if_the_work_needs_a_later_one(tmp_path):
    async with open_pinned_plan(tmp_path, SubmoduleKit, together=False) as plan:
        plan.lab.scripts.set(APP_ISSUE, Step(write={"test.py": "from lib import later\n"}))
        await plan.run_once()
        await plan.merge_library_by_hand()
        later = await plan.push("api", {"later.py": ""})

        await plan.run_once()
        await plan.run_once()

        assert plan.run_git("web", "rev-parse", f"{plan.get_branch().head}:lib") == later


@pytest.mark.long
async def test_commit_that_moves_a_pin_does_not_answer_a_request_for_changes(tmp_path):
    async with open_pinned_plan(tmp_path, VersionFileKit, together=False) as plan:
        plan.machine.configure(link=VersionFileKit.link, pin=VersionFileKit.pin)
        await plan.run_once()
        await plan.merge_library_by_hand()
        await plan.run_once()
        plan.lab.comment(APP_PULL, "/ecos repair round it")
        await plan.release()

        await plan.run_once(daily_attempts=2)
        assert read_app_file(plan, "version") == "1.1.0"
        await plan.run_once(daily_attempts=3)

        assert "round it" in plan.read_prompts()[-1]


@pytest.mark.long
async def test_rejected_library_starts_no_pin_job(submodule):
    plan = submodule
    await plan.run_once()

    plan.lab.act(acts.CloseIssue(USER, RepoName("shop", "api"), 3))
    await plan.lab.stage.rest()

    assert await plan.machine.visitor.list_inputs("pin") == []


@pytest.mark.long
async def test_pull_request_that_passes_with_its_old_pin_gets_the_new_one_all_the_same(submodule):
    plan = submodule
    plan.lab.scripts.set(APP_ISSUE, Step(write={"README.md": "An app.\n"}))
    await plan.run_once()
    await plan.merge_library_by_hand()

    await plan.run_once()

    assert plan.run_git("web", "rev-parse", f"{plan.get_branch().head}:lib") == plan.run_git("api", "rev-parse", "main")
    assert await plan.machine.visitor.list_inputs("pin") == []


@pytest.mark.long
async def test_pin_that_somebody_moved_to_the_unmerged_branch_moves_to_the_squashed_commit(submodule):
    plan = submodule
    await plan.run_once()
    branch = plan.get_branch().ref.name
    checkout = await plan.clone("web", branch)
    unmerged = plan.get_branch(LIBRARY_PULL).head
    run_git_command(checkout, "update-index", "--cacheinfo", f"160000,{unmerged},lib")
    commit_files(checkout, {})
    await plan.lab.push_as_person("web", checkout, f"HEAD:{branch}")
    await plan.merge_library_by_hand(squash=True)

    await plan.run_once()

    pinned = plan.run_git("web", "rev-parse", f"{plan.get_branch().head}:lib")
    assert pinned == plan.run_git("api", "rev-parse", "main") != unmerged


@pytest.mark.long
async def test_issue_that_runs_alone_after_its_librarys_merge_gets_a_stand_in_and_a_pin(tmp_path):
    async with open_pinned_plan(tmp_path, SubmoduleKit, together=False) as plan:
        assert await plan.run_once() == ["pull-request"]
        await plan.merge_library_by_hand()

        assert await plan.run_once() == ["pull-request"]
        await plan.run_once()

        assert "`../api` has its base branch" in plan.read_prompts()[0]
        await plan.check_fresh_clone("web", plan.get_branch().ref.name)


@pytest.mark.long
async def test_person_is_asked_for_a_release_and_failed_ci_starts_no_repair_meanwhile(released):
    plan = released
    await plan.skip_minutes(1)
    fail_ci(plan)
    assert await plan.run_once() == []
    assert "release api" in await plan.run_command("brief")

    await plan.release("v1.1.0")
    await plan.release("v1.2.0")
    assert await plan.run_once() == []

    assert read_app_file(plan, "version") == "1.1.0"
    assert plan.list_app_subjects() == ["Show the half", "Update the pin: api 1.1.0"]
    fail_ci(plan)
    await plan.run_once(daily_attempts=3)
    assert len(plan.read_prompts()) == 2


@pytest.mark.long
async def test_person_is_no_longer_asked_for_a_release_once_a_pin_commit_is_reported(released):
    plan = released
    assert await plan.run_once() == []
    assert "release api" in await plan.run_command("brief")

    passed = PassedTests(commit="1" * 40, base=plan.run_git("web", "rev-parse", "main"))
    moved = (PinTarget("api", "1.1.0"),)
    report = ReportPins(PROFILE, APP_PULL, plan.get_branch().head, passed, moved)
    assert await plan.machine.visitor.report("pin", APP_PULL, report)

    assert "release api" not in await plan.run_command("brief")


@pytest.mark.long
async def test_tags_of_older_commits_pre_releases_and_other_packages_are_no_release(released):
    plan = released
    library = await plan.clone("api")
    for tag, commit in (("v1.0.1", "v1.0.0"), ("v1.1.0rc1", "HEAD"), ("docs-2.0.0", "HEAD")):
        run_git_command(library, "tag", tag, commit)
        await plan.lab.push_as_person("api", library, tag)

    await plan.run_once()

    [job] = await plan.machine.visitor.list_inputs("pin")
    assert (job.stage, plan.list_app_subjects()) == ("release", ["Show the half"])


@pytest.mark.long
async def test_named_release_needs_no_tag_and_a_profiles_own_pin_needs_a_new_look(released):
    plan = released
    await plan.release(tag="")
    for release, message in (("other=1.1.0", "name one of api"), ("api=--pre", "is no version")):
        with pytest.raises(UserMistake, match=message):
            await plan.request_merge(releases=(NamedRelease(*release.split("=")),))
    await plan.request_merge(releases=(NamedRelease("shop/API", "v1.1.0"),))

    await plan.run_once()

    assert read_app_file(plan, "version") == "1.1.0"
    await plan.skip_minutes(1)
    assert (await plan.find_request_row()).stage == "new-commit"


@pytest.mark.long
@pytest.mark.parametrize("command", [("sh", "-c", "exit 7"), ("no-such-toolchain",)])
async def test_pin_command_that_fails_is_named_and_uses_no_attempt(released, command):
    plan = released
    await plan.release()
    plan.machine.configure(pin=(command,))

    assert await plan.run_once() == []

    assert f"since {command[0]}" in (await plan.run_command("brief")).replace("`", "")
    plan.machine.configure(pin=VersionFileKit.pin)
    await plan.run_once()
    assert read_app_file(plan, "version") == "1.1.0"


@pytest.mark.long
async def test_upper_bound_that_excludes_the_release_goes_to_an_agent_who_is_told_to_raise_it(tmp_path):
    async with open_pinned_plan(tmp_path, UvKit) as plan:
        await plan.run_once()
        await plan.merge_library_by_hand()
        await plan.release()
        files = {path: f"{read_app_file(plan, path)}\n" for path in ("pyproject.toml", "uv.lock")}
        bounded = {path: text.replace('>=1.0"', '>=1.0,<1.1"') for path, text in files.items()}
        await plan.push("web", bounded, plan.get_branch().ref.name)
        plan.lab.scripts.set(APP_ISSUE, Step(write=files))

        await plan.run_once()
        await plan.run_once()

        assert "Raise the upper bound" in plan.read_prompts()[-1]
        await plan.check_fresh_clone("web", plan.get_branch().ref.name)


async def test_pin_command_that_writes_a_new_registry_into_a_lock_file_pushes_nothing(released):
    plan = released
    await plan.release()
    package = {"version": "1.1.0", "resolved": "https://mirror.example/lib/-/lib-1.1.0.tgz"}
    lock = plan.folder / "package-lock.json"
    lock.write_text(json.dumps({"lockfileVersion": 3, "packages": {"": {}, "node_modules/lib": package}}))
    plan.machine.configure(pin=(*VersionFileKit.pin, ("cp", str(lock), ".")))

    await plan.run_once()

    assert plan.list_app_subjects() == ["Show the half"]
    assert "Add `--registry`" in plan.machine.parts.folder.get_issue_files(APP_PULL).log.read_text()


async def test_pin_command_that_writes_a_workflow_or_a_secret_pushes_nothing(released):
    plan = released
    await plan.release()
    for path in (".github/workflows/ci.yml", "action.yml", ".env"):
        script = f"echo {{version}} > version; mkdir -p .github/workflows; echo KEY=1 > {path}"
        plan.machine.configure(pin=(("sh", "-c", script),))
        await plan.run_once()
        assert plan.list_app_subjects() == ["Show the half"]


@pytest.mark.long
async def test_merge_stops_and_an_agent_adapts_if_the_merged_library_differs_from_the_stand_in(submodule):
    plan = submodule
    await plan.run_once()
    renamed = plan.kit.library_change["numbers_lib.py"].replace("half", "halve")
    await plan.push("api", {"numbers_lib.py": renamed}, plan.get_branch(LIBRARY_PULL).ref.name)
    adapted = {"test.py": plan.kit.app_change["test.py"].replace("half", "halve")}
    plan.lab.scripts.set(APP_ISSUE, Step(write=adapted))
    await plan.request_merge(despite_checks=True)  # Else the test of the merge would find that first.
    await plan.skip_time_until(lambda: plan.is_merged(LIBRARY_PULL))

    await plan.run_once(daily_attempts=2)
    await plan.skip_minutes(1)

    row = await plan.find_request_row()
    assert (row.stage, plan.list_app_subjects()) == ("dependency", ["Show the half"])
    assert "fails its tests with the merged work of api" in plan.lab.comments(PLAN)[-1]
    assert await plan.run_once() == ["pull-request"]
    await plan.run_once()
    await plan.check_fresh_clone("web", plan.get_branch().ref.name)


@pytest.mark.long
async def test_commit_of_a_person_that_breaks_the_tests_asks_for_no_release(released):
    plan = released
    await plan.push("web", {"test.py": "raise SystemExit(1)\n"}, plan.get_branch().ref.name)

    await plan.run_once(daily_attempts=2)

    assert any("fails its tests" in event.detail for event in plan.machine.events)
    assert "release api" not in await plan.run_command("brief")


async def test_profile_that_has_not_run_on_this_machine_runs_no_code_here(released, tmp_path):
    plan = released
    await plan.release()
    environment = plan.lab.environment() | {"XDG_STATE_HOME": str(tmp_path / "elsewhere")}
    environment["XDG_CONFIG_HOME"] = str(tmp_path)
    profile = {"command": ["false"], "test": ["false"], "pin": VersionFileKit.pin}
    write_files(tmp_path, {"ecos/profiles.yml": json.dumps({PROFILE: profile})})
    told = []

    [job] = await plan.machine.visitor.list_inputs("pin")
    await asyncio.to_thread(LocalJobs(environment, told.append, only=[job.pull_request]).do_due_jobs)

    assert told == []
    assert plan.list_app_subjects() == ["Show the half"]


@pytest.mark.long
async def test_pin_moves_only_when_the_default_branch_of_the_library_has_passed(submodule):
    plan = submodule
    library = RepoName("shop", "api")
    await plan.run_once()
    plan.lab.act(acts.SetStatus(USER, library, "publish", "success"))
    await plan.merge_library_by_hand()
    for state, job_count in (("pending", 0), ("success", 1)):
        plan.lab.act(acts.SetStatus(USER, library, "publish", state))
        await plan.skip_minutes(2)
        assert len(await plan.machine.visitor.list_inputs("pin")) == job_count
