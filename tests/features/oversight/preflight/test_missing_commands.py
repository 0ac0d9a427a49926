"""A missing test command is a warning only where one can be had, and the advice is what gets it."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import Language
from bot.features.oversight.preflight.in_draft.texts import render_preflight
from bot.runner.jobs.kinds import preflight
from bot.runner_api.preflight.jobs import MachineCheckInput
from bot.runner_api.preflight.report import Preflight, Problem
from bot.runner_api.preflight.texts import describe_obstacle, join_repeated_obstacles
from tests.runner.planning_harness import open_planner

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
FILES = {
    "api": ("Makefile", "test:\n"),
    "web": ("scripts/release.sh", "echo released\n"),
    "vault": ("vault.bats", "@test opens { true; }\n"),
    "hidden": ("go.mod", "module example.org/hidden\n"),
}


async def test_missing_test_command_is_a_warning_only_with_advice_that_works(tmp_path, monkeypatch):
    monkeypatch.setattr(preflight, "is_program_usable", lambda name, environment: name == "make")
    async with open_planner(tmp_path, text="") as planner:
        for name, (path, text) in FILES.items():
            planner.write_file(name, path, text)
        planner.write_file("hidden", "door_test.go", "package hidden\n")
        planner.machine.configure(test=())
        monkeypatch.setattr(type(planner.machine.parts.profile), "lacks_tests", lambda *_: True)
        order = MachineCheckInput(tuple(f"shop/{name}" for name in FILES), test_bases=False)
        report = await preflight.check_machine(planner.machine.parts, order)

    findings = [finding for finding in report.findings if finding.problem is Problem.NO_TESTS]
    assert [finding.is_advice for finding in findings] == [False, True, False, False]
    for language in Language:
        proposed, scripts, unknown, without_program = (describe_obstacle(row, language) for row in findings)
        assert "`ecos run tests shop/api`" in proposed
        assert "ecos run tests" not in scripts
        assert "`ecos run tests shop/vault --ask-agent`" in unknown
        assert (" go " in without_program, "PATH" in without_program) == (True, True)
        comment = render_preflight(Preflight(order.repositories, findings=(findings[1],)), language)
        assert ("shop/web" in comment, "⚠️" in comment) == (True, False)
        for finding in findings:
            (joined,) = join_repeated_obstacles([finding] * 5)
            assert "," not in "".join(describe_obstacle(joined, language).split("`")[1::2])


@pytest.mark.parametrize(
    ("path", "is_list_cut", "is_note"),
    [
        ("tests/door.c", False, False),
        ("scripts/test_release.sh", False, False),
        ("src/door.c", True, False),
        ("tests/by_hand.md", False, True),
    ],
)
async def test_warning_stays_where_tests_may_exist(tmp_path, monkeypatch, path, is_list_cut, is_note):
    if is_list_cut:
        monkeypatch.setattr(preflight, "read_tree_entries", lambda _: None)
    async with open_planner(tmp_path, text="") as planner:
        planner.write_file("web", "main.c", "int door;\n")
        planner.write_file("web", path, "\n")
        monkeypatch.setattr(type(planner.machine.parts.profile), "lacks_tests", lambda *_: True)
        report = await preflight.check_machine(
            planner.machine.parts, MachineCheckInput(("shop/web",), test_bases=False)
        )

    (finding,) = (finding for finding in report.findings if finding.problem is Problem.NO_TESTS)
    assert finding.is_advice == is_note
    for language in Language:
        assert (path in describe_obstacle(finding, language)) == (not is_note and not is_list_cut)
    others = [replace(finding, subject=f"shop/{name}", detail=finding.detail and name) for name in "abcd"]
    assert len(join_repeated_obstacles(others)) == 1
