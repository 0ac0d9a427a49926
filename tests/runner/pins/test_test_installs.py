"""A runner tries the moves of a plan's pins before anything is merged."""

import pytest

from bot.lab.runs.scripts import Step
from tests.runner.git.origin import commit_files, run_git_command
from tests.runner.pins.harness import APP_ISSUE, APP_PULL, LIBRARY_PULL, PLAN, VersionFileKit, open_pinned_plan
from tests.toolchains.kits.submodules import SubmoduleKit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
MOVE = "git update-index --cacheinfo 160000,{commit},lib"
UNTESTED_USE = {"command.py": "from lib.numbers_lib import half\n"}


@pytest.fixture
async def plan(tmp_path):
    async with open_pinned_plan(tmp_path, SubmoduleKit) as plan:
        yield plan


async def merge(plan, **options):
    listed = await plan.request_merge(**options)
    await plan.skip_time_until(lambda: plan.is_merged(LIBRARY_PULL))
    await plan.run_once()
    await plan.skip_minutes(1)
    return listed


async def test_pin_that_no_test_needs_moves_and_a_file_with_the_old_one_is_named(plan):
    old = plan.run_git("api", "rev-parse", "main")
    plan.lab.scripts.set(APP_ISSUE, Step(write={**UNTESTED_USE, "Dockerfile": f"ARG API={old}\n", "NEWS": old}))
    await plan.run_once()
    assert "The old version will remain in Dockerfile, which" in (await plan.run_command("plan", PLAN)).replace("`", "")

    await merge(plan)

    assert plan.run_git("web", "rev-parse", "main:lib") == plan.run_git("api", "rev-parse", "main") != old
    assert "web still names the old version in `Dockerfile`" in plan.lab.comments(PLAN)[-1]


async def test_pin_that_the_base_has_moved_since_the_night_needs_no_agent_and_no_second_request(plan):
    await plan.run_once()
    between = await plan.push("api", {"README.md": "A library.\n"})
    checkout = await plan.clone("web")
    run_git_command(checkout, *MOVE.format(commit=between).split()[1:])
    commit_files(checkout, {})
    await plan.lab.push_as_person("web", checkout, "HEAD:main")

    await plan.request_merge()
    for _ in range(4):
        await plan.skip_minutes(1)
        assert await plan.run_once() == []

    await plan.skip_time_until(lambda: plan.is_merged(APP_PULL))
    assert plan.run_git("web", "rev-parse", "main:lib") == plan.run_git("api", "rev-parse", "main")


async def test_move_that_cannot_be_resolved_holds_the_library_until_an_agent_has_repaired_it(plan):
    plan.machine.configure(pin=(("sh", "-c", f"cat raised-bound && {MOVE}"),))
    await plan.run_once(daily_attempts=2)
    listed = await plan.request_merge(despite_checks=True)
    await plan.skip_minutes(1)
    assert [row.will_stop for row in listed.pulls] == [True, True]
    assert not plan.is_merged(LIBRARY_PULL)

    plan.lab.scripts.set(APP_ISSUE, Step(write={"raised-bound": "2\n"}))
    assert await plan.run_once() == ["pull-request"]
    await merge(plan)

    assert "raised-bound: No such file" in plan.read_prompts()[-1]
    assert plan.is_merged(APP_PULL)


@pytest.mark.long
async def test_registry_that_is_down_during_the_rehearsal_starts_no_agent(plan):
    plan.machine.configure(pin=(("sh", "-c", "echo Connection refused; exit 1"),))

    assert await plan.run_once() == ["pull-request", "pull-request"]

    assert any("cannot be tested for now" in event.detail for event in plan.machine.events)


@pytest.mark.long
@pytest.mark.parametrize(("pin", "waits"), [((), False), ((), True), ((("sh", "-c", "exit 78"),), False)])
async def test_pin_that_the_profile_keeps_is_named_first_and_stays_unless_the_person_waits(plan, pin, waits):
    plan.machine.configure(pin=pin)
    plan.lab.scripts.set(APP_ISSUE, Step(write=UNTESTED_USE))
    await plan.run_once()

    listed = await merge(plan, wait_for_pins=waits)

    assert "web keeps the old api" in listed.pulls[1].pins
    assert plan.is_merged(APP_PULL) is not waits
    assert ("update the version of" if waits else "still has the old") in await plan.run_command("brief")


@pytest.mark.long
async def test_reminder_of_a_kept_pin_ends_only_with_a_commit_that_has_the_merged_work(plan):
    before_merge = await plan.push("api", {"README.md": "A library.\n"})
    plan.machine.configure(pin=())
    plan.lab.scripts.set(APP_ISSUE, Step(write=UNTESTED_USE))
    await plan.run_once()
    await merge(plan)

    for commit, reminds in ((before_merge, True), (plan.run_git("api", "rev-parse", "main"), False)):
        checkout = await plan.clone("web")
        run_git_command(checkout, *MOVE.format(commit=commit).split()[1:])
        commit_files(checkout, {})
        await plan.lab.push_as_person("web", checkout, "HEAD:main")
        await plan.skip_minutes(16)
        assert ("still has the old" in await plan.run_command("brief")) is reminds


@pytest.mark.long
async def test_person_who_has_waited_for_a_release_can_merge_without_it(tmp_path):
    async with open_pinned_plan(tmp_path, VersionFileKit) as plan:
        plan.machine.configure(link=VersionFileKit.link, pin=VersionFileKit.pin)
        plan.lab.scripts.set(APP_ISSUE, Step(write=UNTESTED_USE))
        await plan.run_once()
        await merge(plan, wait_for_pins=True)
        assert "release api" in (await plan.find_request_row()).note

        await merge(plan)

        assert plan.is_merged(APP_PULL)
        assert plan.run_git("web", "show", "main:version") == "1.0.0"
