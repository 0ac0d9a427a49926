"""The runner holds work against its base, with real git and real test programs."""

import shlex

import pytest

from bot.record.proof import BaseComparison
from bot.toolchains.project_command import ProjectCommand
from tests.runner.earlier_tests.harness import (
    UNITTEST,
    push_to_base,
    read_last_proof,
    script_agent,
    write_code,
    write_tests,
)

pytestmark = pytest.mark.anyio
long = pytest.mark.long

RED_PROJECT = write_code(price=1, tax=0) | write_tests(price=1, tax=2)
HARMLESS = 'echo work > "${ECOS_ITEM#*#}.txt"'


def shorten(names):
    return [name.strip(")").rpartition(".")[2] for name in names]


def note_runs(path, test=UNITTEST):
    """Return ``test`` with a note of whether it runs on the base, which has no file of an agent."""
    return f"(ls *.txt >/dev/null 2>&1 && echo work || echo base) >> {path}; {test}"


@pytest.mark.slow
async def test_old_failure_holds_nothing_up_and_excuses_no_new_one(machine, tmp_path):
    push_to_base(machine, RED_PROJECT)
    breaking = script_agent(write_code(price=9, tax=2))
    keep = f"cat > {tmp_path}/prompt; cp {{files}}/failed-tests.txt {tmp_path}"
    agent = f"if [ $ECOS_ATTEMPT = 1 ]; then {breaking}; else {keep}; git checkout origin/main .; {HARMLESS}; fi"

    assert await machine.run_once(agent, UNITTEST) == ["tests-failed", "pull-request"]

    proof = read_last_proof(machine)
    assert (shorten(proof.comparison.old_failures), proof.ignores_failures) == (["test_tax"], False)
    assert proof.comparison.failed_commands == (f"sh -c {shlex.quote(UNITTEST)}",)
    old, _, last = (tmp_path / "prompt").read_text().partition("## What fails already")[2].partition("## The last")
    names, _, output = old.partition("The first errors of")
    assert "test_tax" in names
    assert "AssertionError" in output
    assert "test_price" in last.partition("ends with:")[0]
    assert "FAILED (failures=1)" in (tmp_path / "failed-tests.txt").read_text()


@long
async def test_old_type_error_holds_nothing_up_and_hides_no_new_one(machine):
    push_to_base(machine, {"errors.log": "a.ts(1,1): error TS2339: No property.\n"})
    breaking = "echo 'b.ts(1,1): error TS2305: No member.' >> errors.log"
    moving = "echo 'a.ts(7,1): error TS2339: No property.' > errors.log"
    agent = f"if [ $ECOS_ATTEMPT = 1 ]; then {breaking}; else {moving}; fi"

    assert await machine.run_once(agent, "cat errors.log; exit 2") == ["tests-failed", "pull-request"]

    assert read_last_proof(machine).comparison.old_failures == ("a.ts: TS2339",)


@long
async def test_issues_on_one_red_base_share_its_result_and_the_review_learns_what_was_mended(machine, tmp_path):
    push_to_base(machine, RED_PROJECT)
    machine.lab.open("api", "Add an index")
    machine.lab.open("api", "Mend the tax")
    agent = f"grep -q 'Mend the tax' && echo 'tax = 2' >> shop.py; {HARMLESS}"

    assert await machine.run_once(agent, note_runs(tmp_path / "runs")) == ["pull-request"] * 3

    assert (tmp_path / "runs").read_text().split() == ["work", "base", "base", "work", "work"]
    assert shorten(read_last_proof(machine, "shop/api#3").comparison.mended) == ["test_tax"]


@pytest.mark.slow
async def test_command_that_fails_once_is_named_as_unsteady_and_starts_no_second_agent(machine, tmp_path):
    test = f"test ! -e 1.txt || ! mkdir {tmp_path}/flaked"

    assert await machine.run_once(HARMLESS, test) == ["pull-request"]

    assert read_last_proof(machine).comparison == BaseComparison(unsteady=(f"sh -c {shlex.quote(test)}",))


@long
async def test_test_that_passes_only_on_the_leftovers_of_its_first_try_is_not_unsteady(machine):
    assert await machine.run_once(HARMLESS, "test ! -e 1.txt || ! mkdir cache", attempts=1) == ["tests-failed"]


@long
async def test_base_that_fails_only_once_excuses_nothing(machine, tmp_path):
    test = f"test ! -e 1.txt && ! mkdir {tmp_path}/flaked"

    assert await machine.run_once(HARMLESS, test, attempts=1) == ["tests-failed"]


@long
async def test_base_that_runs_out_of_time_is_tried_only_twice(machine, tmp_path):
    machine.configure(timeout=1)

    assert await machine.run_once(HARMLESS, note_runs(tmp_path / "runs", "sleep 60")) == ["base-failed"]

    assert (tmp_path / "runs").read_text().split().count("base") == 2


@long
async def test_remembered_pass_of_the_base_is_renewed_before_it_blames_an_agent(machine, tmp_path):
    test = f"test ! -e 1.txt -a ! -e {tmp_path}/outage"
    assert await machine.run_once(HARMLESS, test, attempts=1) == ["tests-failed"]
    (tmp_path / "outage").touch()
    machine.lab.open("api", "Add an index")

    assert await machine.run_once(HARMLESS, test, attempts=1) == ["base-failed"]


@long
@pytest.mark.parametrize(("second", "ending"), [("true", "pull-request"), ("test ! -e 1.txt", "tests-failed")])
async def test_command_that_fails_on_both_sides_checks_nothing_and_does_not_hide_the_next(machine, second, ending):
    commands = [("false",), ("sh", "-c", second)]

    assert await machine.run_once(HARMLESS, commands, attempts=1) == [ending]

    if ending == "pull-request":
        assert read_last_proof(machine).comparison.unchecked_commands == ("false",)


@long
async def test_step_that_an_old_failure_keeps_from_running_is_named_as_not_checked(machine):
    push_to_base(machine, RED_PROJECT)

    assert await machine.run_once(HARMLESS, f"{UNITTEST} && {UNITTEST} discover web") == ["pull-request"]

    comparison = read_last_proof(machine).comparison
    assert shorten(comparison.old_failures) == ["test_tax"]
    assert comparison.unchecked_commands[0].endswith("(the steps after its failed tests)")


@long
async def test_project_that_the_base_lacks_must_pass_and_one_that_both_lack_checks_nothing(machine):
    machine.configure(setup=(ProjectCommand(("false",), "gone"),))
    commands = [ProjectCommand(("sh", "test.sh"), "web"), ProjectCommand(("false",), "gone")]
    add_project = 'mkdir -p web; echo "test $ECOS_ATTEMPT = 2" > web/test.sh'

    assert await machine.run_once(add_project, commands) == ["tests-failed", "pull-request"]
    assert read_last_proof(machine).comparison.unchecked_commands == ("false (in gone)",)


@long
async def test_repair_must_not_break_again_what_its_branch_has_mended(machine, tmp_path):
    machine.lab.person.merges = False
    push_to_base(machine, RED_PROJECT)
    second_mends = 'echo "tax = $ECOS_ATTEMPT; price = tax - 1" >> shop.py'
    assert await machine.run_once(second_mends, UNITTEST) == ["tests-failed", "pull-request"]
    machine.lab.comment("shop/api#2", "/ecos repair")

    breaking = script_agent(write_code(price=1, tax=3))
    endings = await machine.run_once(f"cat >> {tmp_path}/prompt; {breaking}", UNITTEST)

    assert endings[0] == "tests-failed"
    assert "What fails already" not in (tmp_path / "prompt").read_text()


@long
async def test_tests_with_a_fixed_port_pass_in_three_slots(machine, tmp_path):
    machine.lab.open("api", "Add an index")
    machine.lab.open("api", "Add a view")
    test = f"mkdir {tmp_path}/port || exit 1; sleep 2; rmdir {tmp_path}/port"

    assert await machine.run_once(HARMLESS, test, slots=3) == ["pull-request"] * 3

    assert not any(pull.body.count("workspace") for pulls in machine.lab.pulls().values() for pull in pulls)
