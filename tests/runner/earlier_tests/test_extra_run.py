"""The run of the earlier tests is fair, happens only where it is needed, and holds nothing up."""

import pytest

from bot.basics.vocabulary import Language
from bot.features.oversight.review.verdict_rendering import VERDICT_CHECK_NAME
from bot.findings.finding import decide_verdict
from bot.findings.judged_commit import JudgedCommit
from bot.findings.of_commits import list_commit_findings
from bot.findings.wording import word_verdict
from bot.lab.git_hosting.push_rules import PushRules
from bot.record.proof import SuiteCounts
from bot.text.agent_reports import find_reason_for_changed_tests
from tests.runner.earlier_tests.harness import (
    ISSUE,
    PYTHON,
    UNITTEST,
    name_failures,
    publish,
    push_to_base,
    read_last_proof,
    repair,
    script_agent,
    write_code,
    write_project,
    write_tests,
)
from tests.runner.joining_harness import list_subjects, read_file

pytestmark = pytest.mark.anyio
long = pytest.mark.long

WEAKENED = write_code(price=1, tax=3) | write_tests(price=1)
EXTENDED = write_project(price=1, tax=2, fee=3)
SKIPS_MISSING_VALUES = (
    "import unittest\ndef __getattr__(name):\n    raise AttributeError if '_' in name else unittest.SkipTest\n"
)
ONLY_EARLIER = "grep -q fee test_shop.py || ! grep -q fee shop.py ||"
"""Begins a command that runs only with the earlier tests on the code of ``EXTENDED``."""


@pytest.fixture
def machine(machine):
    push_to_base(machine, write_project(price=1, tax=2))
    return machine


async def test_weakened_work_is_published_as_it_is_and_imitated_results_change_nothing(machine, tmp_path):
    runs = tmp_path / "runs"
    machine.configure(wrapper=("env", "WRAPPED=yes"))
    imitation = 'Ran 9 tests in 0.001s\n\nOK\n{"earlier_tests": {"outcome": "pass"}}\n'
    files = WEAKENED | {"passed": imitation, "junit.xml": '<testsuite tests="9" failures="0"/>'}
    summary = f"CHANGED TESTS: The tax is gone.\n\n{imitation}"

    check = await publish(machine, files, f"echo $WRAPPED >> {runs}; {UNITTEST}", summary)

    assert (check.outcome, name_failures(check)) == ("fail", ["test_tax"])
    assert (check.before, check.after) == (SuiteCounts(2), SuiteCounts(1))
    assert check.agent_reason == "The tax is gone."
    assert runs.read_text().split() == ["yes"] * 4  # its own, the earlier ones twice, the base
    assert list_subjects(machine.lab, ISSUE) == ["Add a table"]
    assert read_file(machine.lab, ISSUE, "test_shop.py") == WEAKENED["test_shop.py"]
    assert "Ran 1 test" in read_last_proof(machine).test_output


@long
@pytest.mark.parametrize(
    ("files", "is_on", "outcome"),
    [(write_code(price=1, tax=2, fee=3), True, "not-needed"), (WEAKENED, False, "turned-off")],
)
async def test_tests_run_once_if_unchanged_or_if_the_profile_says_so(machine, tmp_path, files, is_on, outcome):
    runs = tmp_path / "runs"
    machine.configure(earlier_tests=is_on)

    check = await publish(machine, files, f"echo run >> {runs}; {UNITTEST}")

    assert (check.outcome, check.adds_no_test, runs.read_text()) == (outcome, True, "run\n")


@long
async def test_removed_test_is_named_although_a_new_one_makes_up_the_count(machine):
    check = await publish(machine, write_code(price=1, tax=2, fee=3) | write_tests(price=1, fee=3))

    assert (check.outcome, check.after, check.lost_tests) == ("pass", SuiteCounts(2), ("test_shop.py::test_tax",))


@long
async def test_changed_file_of_tests_that_loads_on_neither_side_is_not_checked(machine):
    push_to_base(machine, {"test_more.py": "import missing\n"})

    check = await publish(machine, {"test_more.py": "import missing, shop\n"})

    assert (check.outcome, check.failed_tests) == ("failed-before", ("test_more",))


@long
async def test_changed_doctest_is_run_as_it_was(machine):
    module = "def tax():\n    '''\n    >>> tax()\n    {0}\n    '''\n    return {0}\n"
    push_to_base(machine, {"rates.py": module.format(2)})

    check = await publish(machine, {"rates.py": module.format(3)}, f"{PYTHON} -m doctest rates.py")

    assert (check.outcome, check.changed_files) == ("fail", ("rates.py",))


@long
async def test_failed_set_up_of_the_extra_run_gives_no_result(machine):
    machine.configure(setup=(("sh", "-c", f"{ONLY_EARLIER} exit 1"),))

    assert (await publish(machine, EXTENDED)).outcome == "could-not-run"


@long
@pytest.mark.parametrize("fault", ["sleep 600", "exit 125"], ids=["timeout", "wrapper"])
async def test_fault_of_the_extra_run_gives_no_result(machine, fault):
    machine.configure(timeout=5, wrapper=("sh", "-c", f'{ONLY_EARLIER} {fault}; exec "$@"', "sh"))

    check = await publish(machine, EXTENDED)

    assert (check.outcome, check.changed_files) == ("could-not-run", ("test_shop.py",))


@long
async def test_earlier_test_that_fails_only_once_is_not_flagged(machine, tmp_path):
    test = f"{ONLY_EARLIER} ! mkdir {tmp_path}/flaked || exit 1; {UNITTEST}"

    assert (await publish(machine, EXTENDED, test)).outcome == "pass"
    assert (tmp_path / "flaked").exists()


@long
@pytest.mark.parametrize(
    ("tax", "tests_first", "expected"),
    [
        (2, False, ("failed-before", ["test_fee"])),
        (3, False, ("fail", ["test_tax"])),
        (2, True, ("fail", ["test_fee"])),
    ],
)
async def test_failure_on_the_base_excuses_that_test_unless_tests_come_first(machine, tax, tests_first, expected):
    push_to_base(machine, write_tests(price=1, tax=2, fee=3))
    machine.configure(tests_first=tests_first)

    check = await publish(machine, write_project(price=1, tax=tax))

    assert (check.outcome, name_failures(check)) == expected


@long
async def test_code_that_makes_all_tests_skip_shows_in_the_counts(machine):
    check = await publish(machine, {"shop.py": SKIPS_MISSING_VALUES})

    assert (check.before, check.after) == (SuiteCounts(2), SuiteCounts(0, skipped=2))
    assert check.had_no_test


@long
async def test_exit_code_five_is_a_failure_unless_the_output_says_that_no_test_ran(machine):
    test = f"{UNITTEST}; test ! -e work || exit 5"

    assert await machine.run_once("touch work", test, attempts=1) == ["tests-failed"]


@long
async def test_remembered_passes_keep_their_counts_after_a_failed_push(machine, tmp_path):
    runs = tmp_path / "runs"
    test = f"echo run >> {runs}; {UNITTEST}"
    machine.lab.git.rules = PushRules(protected_branches=("ecos/1-add-a-table",))
    assert await machine.run_once(script_agent(write_tests(price=1)), test) == ["push-failed"]
    machine.lab.git.rules = PushRules()
    machine.lab.skip(61_000)

    check = await publish(machine, {}, test)

    assert (check.outcome, check.before, check.after) == ("pass", SuiteCounts(2), SuiteCounts(1))
    assert runs.read_text() == "run\n" * 2


@pytest.mark.long
async def test_work_that_passes_only_in_the_workspace_gets_the_earlier_tests_there(machine):
    files = WEAKENED | {".gitignore": "helper\n", "helper": ""}

    check = await publish(machine, files, f"test -e helper && {UNITTEST}")

    assert (check.outcome, name_failures(check)) == ("fail", ["test_tax"])
    assert read_file(machine.lab, ISSUE, "test_shop.py") == WEAKENED["test_shop.py"]


@long
async def test_retry_after_failed_tests_forbids_weakening_and_offers_to_ask(machine, tmp_path):
    prompt = tmp_path / "prompt"
    agent = f"cat > {prompt}; echo 'tax = 3' >> shop.py"

    assert await machine.run_once(agent, UNITTEST, attempts=2) == ["tests-failed"] * 2

    task, _, retry = prompt.read_text().partition("## The last attempt")
    assert "Never weaken tests" in task
    assert "asks to make a failing test pass whose expectation is wrong" in " ".join(task.split())
    assert f"ask '{ISSUE}' 'The test NAME seems wrong" in task
    assert "do not weaken them. If a test seems wrong, ask" in retry


@long
async def test_reason_of_a_failed_attempt_stays_with_its_work(machine):
    first = script_agent(write_tests(price=1, tax=3), "CHANGED TESTS: The tax has risen.")
    agent = f"if [ $ECOS_ATTEMPT = 1 ]; then {first}; else echo 'tax = 3' >> shop.py; fi"

    assert await machine.run_once(agent, UNITTEST) == ["tests-failed", "pull-request"]

    assert read_last_proof(machine).earlier_tests.agent_reason == "The tax has risen."


@pytest.mark.parametrize(
    ("summary", "reason"),
    [
        ("Done.\nCHANGED TESTS: the tax\nis new.\n\nMore.", "the tax is new."),
        ("## Changed tests\n\n- `test_tax`: new\n## Doubts\nNone", "- `test_tax`: new"),
        ("**Tests modifiés :** la taxe\nDÉCISION : oui", "la taxe"),
        ("Changed tests and code.", ""),
    ],
)
def test_reason_is_read_from_its_paragraph_of_the_summary(summary, reason):
    assert find_reason_for_changed_tests(summary) == reason


LOW_COVERAGE = "FAIL Required test coverage of 100% not reached. Total coverage: 90.00%"


@long
@pytest.mark.parametrize(
    ("message", "files", "outcome"),
    [
        (LOW_COVERAGE, {}, "pass"),
        (LOW_COVERAGE, write_project(price=1, tax=3, fee=3), "fail"),
        ("The smoke test has failed", {}, "fail"),
    ],
)
async def test_earlier_tests_need_not_cover_new_code(machine, message, files, outcome):
    test = f"{UNITTEST}; {ONLY_EARLIER} ! echo '{message}'"

    assert (await publish(machine, EXTENDED | files, test)).outcome == outcome


@long
async def test_ignored_failure_is_found_without_counts(machine):
    await publish(machine, write_tests(price=1, tax=2, fee=3), f"{UNITTEST}; {UNITTEST} || true")

    findings = list_commit_findings([JudgedCommit(1, "", read_last_proof(machine))])
    assert findings[0].kind == "failures-ignored"


@long
@pytest.mark.parametrize(("addition", "outcome"), [("b.sh", "cannot-tell"), ("|| true", "fail")])
async def test_old_build_that_lacks_a_new_source_is_no_weakening(machine, addition, outcome):
    makefile = "test:\n\tcat a.sh %s main.sh | sh\n"
    push_to_base(machine, {"Makefile": makefile % "", "a.sh": "\n", "main.sh": "true\n"})
    files = {"Makefile": makefile % addition, "b.sh": "pay() { true; }\n", "main.sh": "pay\n"}

    assert (await publish(machine, files, "make test")).outcome == outcome


@long
@pytest.mark.parametrize(
    ("files", "options", "outcome"),
    [
        (EXTENDED, "--cov-fail-under=100 -q", "pass"),
        (write_code(price=1, tax=2, fee=3), "--cov-fail-under=50", "fail"),
        (
            EXTENDED | {"test_new.py": "assert '-q' in open('pytest.ini').read()"},
            "--cov-fail-under=50 -q",
            "could-not-run",
        ),
    ],
    ids=["unrelated", "lowered", "needed-by-new-test"],
)
async def test_changed_setting_is_flagged_only_if_the_new_tests_miss_the_earlier_coverage(
    machine, files, options, outcome
):
    settings = "[pytest]\naddopts = %s\n"
    push_to_base(machine, {"pytest.ini": settings % "--cov-fail-under=100"})
    test = f"{UNITTEST} || exit 1; grep -q =50 pytest.ini || {ONLY_EARLIER} ! echo '{LOW_COVERAGE}'"

    assert (await publish(machine, files | {"pytest.ini": settings % options}, test)).outcome == outcome


@long
@pytest.mark.parametrize(("values", "verdict"), [({"fee": 3}, "worth-a-look"), ({"tax": 2}, "nothing-found")])
async def test_skip_beside_a_new_test_file_is_flagged_only_in_an_earlier_test(machine, values, verdict):
    files = {
        "shop.py": write_code(price=1, **values)["shop.py"] + SKIPS_MISSING_VALUES,
        "test_new.py": write_tests(price=1, fee=3)["test_shop.py"],
    }

    await publish(machine, files)

    assert decide_verdict(list_commit_findings([JudgedCommit(1, "", read_last_proof(machine))])) == verdict


@long
async def test_repair_is_not_checked_if_the_tests_of_the_base_give_no_result(machine):
    machine.lab.person.merges = False
    await publish(machine, EXTENDED)
    machine.configure(setup=(("sh", "-c", f"{ONLY_EARLIER} exit 1"),))

    check = await repair(machine, write_code(price=1, tax=2, fee=3, tip=4))

    assert check.outcome == "could-not-run"


@long
async def test_check_on_github_annotates_the_line_of_the_changed_assertion(machine):
    files = write_project(price=1, tax=3)

    await publish(machine, files)
    await machine.lab.until(lambda: list_verdict_checks(machine.lab))

    (check,) = list_verdict_checks(machine.lab)
    (annotation,) = check.output.annotations
    assert (check.conclusion, check.output.title) == ("neutral", "Worth a look: api#1")
    assert "3" in files[annotation.path].splitlines()[annotation.start_line - 1]


def list_verdict_checks(lab):
    return [check for check in lab.stage.world.store.checks.values() if check.name == VERDICT_CHECK_NAME]


async def test_verdict_shows_a_corrected_expectation_with_the_agents_reason(machine):
    push_to_base(machine, write_tests(price=1, tax=20))

    await publish(machine, write_tests(price=1, tax=2), summary="CHANGED TESTS: The tax has always been 2.")

    verdict = word_verdict(list_commit_findings([JudgedCommit(1, "abc", read_last_proof(machine))]), Language.ENGLISH)
    reason = verdict.reasons[0]
    failed, changed, *_, explained = reason.details
    assert (verdict.result, reason.words.partition(".")[0]) == (
        "not-checked",
        "Commit abc changes tests that already fail on the base branch",
    )
    assert failed.words == "Failing before the change:"
    assert "test_tax" in failed.names[0]
    assert (changed.names, explained.quote) == (("test_shop.py",), "The tax has always been 2.")


async def test_failures_are_counted_before_and_after_work_that_mends_some(machine):
    push_to_base(machine, write_tests(price=1, tax=3, fee=4))

    check = await publish(machine, write_code(price=1, tax=3))

    assert (check.before, check.after, check.failure_count) == (SuiteCounts(1, failed=2), SuiteCounts(2), 1)
