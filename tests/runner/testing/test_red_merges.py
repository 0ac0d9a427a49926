"""Merges and pins are held against their base like any other work, with real git."""

import sys

import pytest

from bot.lab.runs.scripts import Step
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.unproven_commands import UnprovenCommands
from bot.toolchains.project_command import place_in_root
from tests.runner.merge_tests_harness import open_morning
from tests.runner.pins.harness import APP_ISSUE, PLAN
from tests.toolchains.kits.submodules import SubmoduleKit

pytestmark = pytest.mark.anyio
long = pytest.mark.long

UNITTEST = (sys.executable, "-BS", "-m", "unittest")


def write_test(name, condition, module="os"):
    text = f"import unittest, {module}\nclass Case(unittest.TestCase):\n    def test(self): assert {condition}\n"
    return {f"test_{name}.py": text}


RED_BASE = write_test("old", "False") | write_test("fine", "True")


@pytest.fixture
async def morning(tmp_path):
    async with open_morning(tmp_path) as opened:
        opened.machine.configure(test=(UNITTEST,))
        await opened.offer_tests()
        yield opened


@pytest.mark.parametrize("tests_first", [False, pytest.param(True, marks=long)])
async def test_old_failure_lets_a_harmless_merge_through_and_no_other(morning, tests_first):
    morning.machine.configure(tests_first=tests_first)
    breaking = await morning.open_by_hand({"moved": ""})
    harmless = await morning.open_by_hand({"notes": ""})
    await morning.push("api", RED_BASE | write_test("place", "not os.path.exists('moved')"))

    assert await morning.merge(breaking) == ["checks-failed"]
    note = morning.lab.comments(breaking)[-1]
    assert ("test_place" in note, "test_old" in note) == (True, False)
    assert await morning.merge(harmless) == ["merged"]


@long
async def test_proposal_that_never_worked_is_a_gap_in_the_merge_of_code_and_not_of_documents(morning, tmp_path):
    commands = place_in_root(("false",))
    unproven = UnprovenCommands(tmp_path / "unproven")
    unproven.add("shop/api", commands)
    morning.machine.configure(test=(), accepted={"shop/api": RepositorySteps(test=commands)}, unproven=unproven)
    await morning.offer_tests()

    notes = await morning.open_by_hand({"notes.md": "Rye\n"})
    assert await morning.merge(notes) == ["merged"]
    row = await morning.find_request_row(notes, notes)
    assert row.steps[0].words == "none needed for documents, files checked"
    code = await morning.open_by_hand({"shop.py": ""})
    assert await morning.merge(code) != ["merged"]
    assert "`false` says nothing about this work" in morning.lab.comments(code)[-1]


@long
async def test_remembered_failure_of_the_base_excuses_no_merge(morning, tmp_path):
    outage = tmp_path / "outage"
    outage.touch()
    condition = f"not os.path.exists('{outage}') and not os.path.exists('moved')"
    await morning.push("api", write_test("fine", "True") | write_test("service", condition))
    morning.lab.scripts.set("shop/api#2", Step(write={"moved": ""}))
    assert (await morning.run_once(daily_attempts=1)) == ["pull-request"]
    outage.unlink()

    assert await morning.merge("shop/api#3") == ["checks-failed"]


@long
@pytest.mark.parametrize(("script", "stage"), [("true", "merged"), ("false", "checks-failed")])
async def test_project_that_a_pull_request_adds_must_pass_although_its_set_up_fails_on_the_base(morning, script, stage):
    morning.machine.configure(setup=(("sh", "install.sh"),), test=(UNITTEST, ("sh", "check.sh")))
    await morning.offer_tests()
    await morning.push("api", RED_BASE)
    pull = await morning.open_by_hand({"install.sh": "true\n", "check.sh": f"{script}\n"})

    assert await morning.merge(pull) == [stage]


@long
async def test_pin_moves_on_a_red_base_also_if_only_a_test_that_the_work_mends_needs_it(tmp_path):
    async with open_morning(tmp_path, SubmoduleKit) as morning:
        morning.machine.configure(test=(UNITTEST,))
        await morning.offer_tests()
        await morning.push("api", {"test.py": None, **RED_BASE})
        needs_half = write_test("half", "lib.numbers_lib.half(4) == 2", "lib.numbers_lib")
        await morning.push("web", RED_BASE | needs_half)
        morning.lab.scripts.set(APP_ISSUE, Step(write={"notes": ""}))
        assert await morning.run_once() == ["pull-request", "pull-request"]

        assert await morning.merge() == ["merged", "merged"]

        checkout = await morning.clone("web")
        for command in (*morning.kit.setup, (*UNITTEST, "test_half")):
            await morning.act_as_person(morning.kit.run, checkout, *command)


@long
async def test_test_that_a_person_breaks_between_two_merges_of_a_plan_holds_nothing_up(morning):
    await morning.push("api", write_test("fine", "True") | write_test("place", "not os.path.exists('moved')"))
    first = await morning.open_by_hand({"first": ""}, f"Part-Of: {PLAN}")
    second = await morning.open_by_hand({"second": ""}, f"Part-Of: {PLAN}\nDepends-On: {first}")
    assert await morning.merge(first) == ["merged"]
    await morning.push("api", {"moved": ""})

    assert await morning.merge(second) == ["merged"]
