"""Which tests are the earlier ones after repairs, merges of the base, other issues and drops."""

import asyncio
import shlex
from contextlib import aclosing
from copy import replace

import pytest

from bot.features.agents.runs.operations import DROP
from bot.findings.judged_commit import JudgedCommit
from bot.findings.of_commits import list_commit_findings
from bot.record.proof import SuiteCounts
from bot.runner.folder import Folder
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner_api.drops import DropIssue
from tests.runner.earlier_tests.harness import (
    ISSUE,
    UNITTEST,
    list_deliveries,
    name_failures,
    publish,
    push_to_base,
    read_first_finding,
    read_last_proof,
    repair,
    script_agent,
    write_code,
    write_project,
    write_tests,
)
from tests.runner.git.origin import run_git_command
from tests.runner.joining_harness import plan_together
from tests.runner.sweep.network import Network, Way, shorten_pauses
from tests.toolchains.kits.kit import write_files

pytestmark = pytest.mark.anyio
long = pytest.mark.long


@pytest.fixture
def machine(machine):
    push_to_base(machine, write_project(price=1, tax=2))
    return machine


async def join_two_issues(machine, first_files, second_files):
    """Let two issues join one branch, and return the second."""
    second = machine.lab.open("api", "Add an index")
    await plan_together(machine, ISSUE, second)
    agent = f"if [ $ECOS_ITEM = '{ISSUE}' ]; then {script_agent(first_files)}; else {script_agent(second_files)}; fi"
    assert await machine.run_once(agent, UNITTEST) == ["pull-request"] * 2
    return second


@long
async def test_only_a_repair_that_makes_the_earlier_tests_pass_clears_a_weakening(machine):
    await publish(machine, write_project(price=1, tax=3))
    push_to_base(machine, {"news.md": "New"})

    harmless = await repair(machine, {"notes.md": "Notes"})
    restoring = await repair(machine, write_project(price=1, tax=2))

    assert (harmless.outcome, harmless.restored_commits) == ("not-needed", ())
    assert restoring.outcome == "pass"
    assert restoring.restored_commits == (list_deliveries(machine)[0].commit,)


@long
async def test_repair_that_restores_one_test_may_rewrite_the_issues_own_and_no_other(machine):
    await publish(machine, write_project(price=1, tax=3, fee=3))

    check = await repair(machine, write_project(price=2, tax=2, fee=4))

    assert (check.outcome, name_failures(check)[:1]) == ("fail", ["test_price"])
    assert "test_fee" not in name_failures(check)


@long
async def test_repair_that_breaks_a_test_which_the_issue_had_loosened_is_flagged(machine):
    assert (await publish(machine, write_tests(price=1, tax="shop.tax"))).outcome == "pass"

    check = await repair(machine, write_code(price=1, tax=3))

    assert (check.outcome, name_failures(check), check.changed_files) == ("fail", ["test_tax"], ())


@long
async def test_tests_that_the_base_has_changed_are_not_the_agents_change(machine):
    await publish(machine, {"notes.md": "Notes"})
    push_to_base(machine, write_project(price=1, tax=3))

    assert (await repair(machine, {"notes.md": "More"})).outcome == "not-needed"


@long
@pytest.mark.parametrize(
    ("kept", "expected"),
    [({"fee": 3, "tip": 4}, ("pass", [])), ({"fee": 3}, ("fail", ["test_tip"])), ({"tip": 4}, ("fail", ["test_fee"]))],
)
async def test_resolved_conflict_must_pass_the_tests_of_both_sides(machine, kept, expected):
    await publish(machine, write_project(price=1, tax=2, fee=3))
    push_to_base(machine, write_project(price=1, tax=2, tip=4))

    check = await repair(machine, write_project(price=1, tax=2, **kept) | {"notes.md": "Notes"})

    assert (check.outcome, name_failures(check)) == expected


@long
async def test_earlier_tests_on_a_joint_branch_include_those_of_earlier_issues(machine):
    second = await join_two_issues(machine, write_project(price=1, tax=2, fee=3), write_project(price=1, tax=2, fee=4))

    check = read_last_proof(machine, second).earlier_tests
    assert (name_failures(check), check.before) == (["test_fee"], SuiteCounts(3))
    assert read_last_proof(machine).earlier_tests.outcome == "pass"


@long
async def test_tests_of_a_dropped_issue_are_not_missed(machine, tmp_path):
    second = await join_two_issues(
        machine, write_project(price=1, tax=2, fee=3), write_project(price=1, tax=2, fee=3, tip=4)
    )
    await machine.parts.bot.call(DROP, DropIssue(ISSUE, confirm=True))
    await machine.lab.stage.rest()
    await machine.do_jobs("revert")

    starts = tmp_path / "starts"
    agent = f"echo started >> {shlex.quote(str(starts))}; {script_agent(write_project(price=1, tax=2, tip=4))}"
    endings = await machine.run_once(agent, UNITTEST)

    # What is left gets tested by the revert's job or by one more attempt, whichever asks first. Neither needs an agent.
    assert endings in (["pull-request"], ["pull-request"] * 2)
    assert starts.read_text() == "started\n"
    assert list_deliveries(machine, second)[-1].is_repair
    assert read_last_proof(machine, second).earlier_tests.outcome == "pass"


@long
async def test_machine_that_completes_the_push_of_another_keeps_its_warning(machine, monkeypatch, tmp_path):
    shorten_pauses(monkeypatch)
    async with aclosing(Network()) as network:
        network.connect(machine)
        network.choose_fault = {"runner POST /pulls": Way.REFUSED}.get
        agent = script_agent(write_project(price=1, tax=3), "CHANGED TESTS: It has risen.")
        assert await machine.run_once(agent, UNITTEST) == ["push-failed"]
        network.choose_fault = lambda _: None
        machine.lab.skip(600_000)
        parts = machine.parts
        folder = Folder(tmp_path / "other")
        workspaces = WorkspaceStore(folder.work_folder, parts.pulls, parts.environment)
        machine.parts = replace(parts, folder=folder, workspaces=workspaces)
        machine.configure(earlier_tests=False)

        with folder.reserve_runner_name("other"):
            check = await publish(machine, {})

    assert (name_failures(check), check.agent_reason) == (["test_tax"], "It has risen.")


@long
async def test_commit_that_is_on_the_branch_without_a_check_gets_one(machine, tmp_path):
    lab = machine.lab
    await lab.stage.rest()
    checkout = tmp_path / "by-hand"
    await asyncio.to_thread(run_git_command, tmp_path, "clone", "-q", lab.build_person_url("api"), checkout.name)
    write_files(checkout, write_project(price=1, tax=3))
    run_git_command(checkout, "commit", "-qam", "Raise the tax")
    await lab.push_as_person("api", checkout, "HEAD:refs/heads/ecos/1-add-a-table")

    assert name_failures(await publish(machine, {})) == ["test_tax"]


@long
async def test_failing_base_does_not_excuse_a_test_that_the_branch_had_mended(machine):
    push_to_base(machine, write_code(price=1, tax=0))
    await publish(machine, write_code(price=1, tax=2))

    check = await repair(machine, write_project(price=1, tax=3))

    assert (check.outcome, name_failures(check)) == ("fail", ["test_tax"])


@long
async def test_issue_that_breaks_a_test_which_another_had_loosened_is_flagged(machine):
    second = await join_two_issues(machine, write_tests(price=1, tax="shop.tax"), write_code(price=1, tax=3))

    assert name_failures(read_last_proof(machine, second).earlier_tests) == ["test_tax"]


@long
async def test_known_weakening_does_not_hide_that_a_repair_breaks_a_loosened_test(machine):
    await publish(machine, write_code(price=5, tax=2) | write_tests(price=5, tax="shop.tax"))

    assert name_failures(await repair(machine, write_code(price=5, tax=3))) == ["test_tax"]


@long
async def test_known_weakening_is_not_confirmed_again_for_a_harmless_repair(machine):
    await publish(machine, write_project(price=1, tax=3))
    log = machine.parts.folder.get_issue_files("shop/api#1").log
    runs_before = log.read_text().count("=== the earlier tests")

    await repair(machine, {"notes.md": "Notes"})

    assert log.read_text().count("=== the earlier tests") - runs_before == 3


@long
async def test_new_test_does_not_hide_that_the_code_makes_an_earlier_one_skip(machine):
    optional = "    @unittest.skipUnless(shop.tax, 'off')\n    def test_tax(self): pass\n"
    tests = write_tests(price=1)["test_shop.py"] + optional
    push_to_base(machine, {"test_shop.py": tests})
    more_tests = {"test_shop.py": tests + "    def test_new(self): pass\n"}

    await publish(machine, write_code(price=1, tax=0) | more_tests)

    commit = JudgedCommit(1, "a" * 40, read_last_proof(machine))
    assert list_commit_findings([commit])[0].kind == "fewer-tests"


@long
async def test_missed_coverage_does_not_hide_that_a_repair_breaks_a_loosened_test(machine):
    missed = "echo FAIL Required test coverage of 100% not reached.; exit 1"
    test = f"{UNITTEST} && if grep -q fee shop.py && ! grep -q fee test_shop.py; then {missed}; fi"
    loosened = write_code(price=1, tax=2, fee=1) | write_tests(price=1, tax="shop.tax", fee=1)
    assert (await publish(machine, loosened, test)).outcome == "pass"

    check = await repair(machine, write_code(price=1, tax=3, fee=1), test)

    assert (check.outcome, name_failures(check)) == ("fail", ["test_tax"])


@pytest.mark.long
async def test_known_weakening_does_not_hide_that_a_repair_breaks_a_loosened_script(machine):
    commands = [tuple(shlex.split(UNITTEST)), ("sh", "test.sh")]
    push_to_base(machine, {"stock": "3", "test.sh": "grep -q 3 stock\n"})
    await publish(machine, write_project(price=1, tax=3) | {"test.sh": "grep -q . stock\n"}, commands)

    check = await repair(machine, {"stock": "0"}, commands)

    assert check.outcome == "fail"


@pytest.mark.slow
async def test_test_that_another_has_replaced_is_worth_a_look_until_a_repair_brings_it_back(machine):
    push_to_base(machine, write_project(price=1, tax=2))

    await publish(machine, write_code(price=1, tax=2, fee=7) | write_tests(price=1, fee=7))
    assert read_first_finding(machine) == "fewer-tests"

    await repair(machine, write_tests(price=1, tax=2, fee=7))
    assert read_first_finding(machine) == "tests-hold"


@pytest.mark.parametrize(
    ("kept", "finding"),
    [
        pytest.param({"price": 1, "tax": 2}, "tests-hold", marks=pytest.mark.slow),
        pytest.param({"price": 1, "fee": 7}, "fewer-tests", marks=long),
        pytest.param({"price": 1}, "fewer-tests", marks=long),
    ],
)
async def test_repair_may_remove_a_passing_test_of_its_own_issue_and_no_other(machine, kept, finding):
    push_to_base(machine, write_project(price=1, tax=2))
    await publish(machine, write_project(price=1, tax=2, fee=7))

    check = await repair(machine, write_tests(**kept))

    assert read_first_finding(machine) == finding
    assert check.lost_tests == (() if "tax" in kept else ("test_shop.py::test_tax",))


def write_fee_tests(**values):
    return {"test_fee.py": write_tests(**values)["test_shop.py"]}


def count_extra_runs(machine):
    return machine.parts.folder.get_issue_files(ISSUE).log.read_text().count("only for comparison")


@pytest.mark.parametrize(
    "tests",
    [
        pytest.param(write_fee_tests(tip=4), marks=pytest.mark.slow, id="replaced"),
        pytest.param({"test_fee.py": None}, marks=long, id="removed"),
    ],
)
async def test_repair_of_the_issues_own_file_of_tests_needs_no_look_and_no_run(machine, tests):
    await publish(machine, write_code(price=1, tax=2, fee=7, toll=8) | write_fee_tests(fee=7, toll=8))
    runs_before = count_extra_runs(machine)

    await repair(machine, write_code(price=1, tax=2, tip=4) | tests)

    assert (read_first_finding(machine), count_extra_runs(machine)) == ("tests-hold", runs_before)


@long
@pytest.mark.parametrize(("tax", "failures"), [(2, []), (3, ["test_tax"])])
async def test_repairs_may_rewrite_their_own_test_beside_those_of_the_base(machine, tax, failures):
    await publish(machine, write_project(price=1, tax=2, fee=7))
    assert (await repair(machine, write_project(price=1, tax=2, toll=7))).outcome == "pass"

    check = await repair(machine, write_project(price=1, tax=tax, toll=8))

    assert name_failures(check) == failures
    assert read_first_finding(machine) == ("earlier-tests-fail" if failures else "tests-hold")


@long
async def test_repair_may_not_rewrite_its_own_test_that_fails_with_the_newer_base(machine):
    await publish(machine, write_fee_tests(tax=2))
    push_to_base(machine, write_project(price=1, tax=3))

    check = await repair(machine, write_fee_tests(tax=3))

    assert (check.outcome, check.changed_files) == ("fail", ("test_fee.py",))


@long
@pytest.mark.parametrize(("fee", "toll", "failures"), [(9, 8, []), (7, 9, ["test_toll"])])
async def test_repair_may_not_rewrite_what_a_person_added_to_its_file(machine, tmp_path, fee, toll, failures):
    await publish(machine, write_code(price=1, tax=2, fee=7, toll=8) | write_fee_tests(fee=7))
    checkout = tmp_path / "by-hand"
    url = machine.lab.build_person_url("api")
    await asyncio.to_thread(run_git_command, tmp_path, "clone", "-qb", "ecos/1-add-a-table", url, checkout.name)
    write_files(checkout, write_fee_tests(fee=7, toll=8))
    run_git_command(checkout, "commit", "-qam", "Test the toll")
    await machine.lab.push_as_person("api", checkout, "HEAD:refs/heads/ecos/1-add-a-table")

    check = await repair(machine, write_code(price=1, tax=2, fee=fee, toll=toll) | write_fee_tests(fee=fee, toll=toll))

    assert name_failures(check) == failures
