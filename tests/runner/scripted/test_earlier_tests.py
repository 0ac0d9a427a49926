"""Against which earlier tests an attempt's commit is held, and which warnings it ends."""

from copy import replace

import pytest

from bot.basics.errors import Outage
from bot.findings.judged_commit import JudgedCommit
from bot.record.proof import CommitProof, EarlierTestsCheck, EarlierTestsOutcome
from bot.record.reverts import RevertTask
from bot.runner.attempt import work_tests
from bot.runner.testing.earlier_tests import check as check_module
from bot.runner.testing.earlier_tests.runs import CommitRuns
from bot.runner.testing.earlier_tests.starts import StartFinder
from bot.runner.testing.earlier_tests.work_check import WorkChecker
from bot.runner_api.runs import SharedBranchTarget
from bot.toolchains.earlier_suite.lost_tests import WrittenTest
from tests.runner.scripted.repository import read_run, returning

pytestmark = pytest.mark.anyio
REPAIR = {"repair_number": 1}
JOINT = {"joint": SharedBranchTarget(branch="ecos/plan")}
BREAKS_TEST_OF_BASE = {"base on work": "+a -b", "base on tip": "+a +b"}


async def check_work(attempt, runs, starts, **job):
    attempt.repository.runs = runs
    attempt.repository.starts["built work"] = starts
    return (await attempt.run("work", **job)).delivered.proof.earlier_tests


@pytest.mark.parametrize(
    ("runs", "starts", "job", "outcome"),
    [
        ({}, ["base"], {}, "not-needed"),
        ({}, Outage("the disk is full"), {}, "could-not-run"),
        ({"base on work": Outage("the disk is full")}, ["base"], {}, "could-not-run"),
        # The most doubtful of several starts counts.
        ({"ours on work": "+a -b", "theirs on work": "+a +b"}, ["ours", "theirs"], {}, "fail"),
        ({"ours on work": "+a slow", "theirs on work": "+a -b"}, ["ours", "theirs"], {}, "fail"),
        ({"theirs on work": "+a slow"}, ["ours", "theirs"], {}, "could-not-run"),
        # An earlier commit of the branch may have weakened a test that still passed then.
        (BREAKS_TEST_OF_BASE, ["tip"], REPAIR, "fail"),
        (BREAKS_TEST_OF_BASE, ["tip"], JOINT, "fail"),
        (BREAKS_TEST_OF_BASE | {"base on tip": "+a -b"}, ["tip"], REPAIR, "not-needed"),
        (BREAKS_TEST_OF_BASE | {"base on work": ["+a -b", "+a +b"]}, ["tip"], REPAIR, "not-needed"),
        (BREAKS_TEST_OF_BASE | {"base on work": "+a slow"}, ["tip"], REPAIR, "could-not-run"),
        (BREAKS_TEST_OF_BASE | {"base on tip": "+a slow"}, ["tip"], REPAIR, "could-not-run"),
        ({"work": "+a +b ~", "work without new tests": "+a slow"}, ["base"], {}, "could-not-run"),
    ],
)
async def test_work_is_held_against_each_of_its_starts_and_its_base(attempt, runs, starts, job, outcome):
    assert (await check_work(attempt, runs, starts, **job)).outcome == outcome


@pytest.mark.parametrize(
    ("profile", "outcome"),
    [({}, "failed-before"), ({"tests_first": True}, "fail"), ({"earlier_tests": False}, "turned-off")],
)
async def test_failure_on_the_base_excuses_no_test_that_was_written_first(attempt, profile, outcome):
    attempt.repository.configure(**profile)
    assert (await check_work(attempt, {"base": "+a -b", "base on work": "+a -b"}, ["base"])).outcome == outcome


@pytest.mark.parametrize(
    ("runs", "skips"),
    [
        ({"work without new tests": "+a ~"}, True),
        ({"work without new tests": "+a +b"}, False),
        ({"base on work": "+a ~"}, True),
        ({"base on work": "+a ~", "base": "+a ~"}, False),
    ],
)
async def test_skip_is_reported_only_for_an_earlier_test_that_ran_before(attempt, runs, skips):
    assert (await check_work(attempt, {"work": "+a +c ~"} | runs, ["base"])).skips_earlier_tests is skips


@pytest.mark.parametrize(
    ("earlier", "restored", "outcome"),
    [("+a +b", ("weak",), "pass"), ("+a -b", (), "fail"), ("+a slow", (), "fail")],
)
async def test_repair_ends_a_warning_only_if_the_tests_from_before_it_pass(attempt, earlier, restored, outcome):
    attempt.repository.starts["weak"] = ["strong"]
    runs = {"strong on work": earlier, "strong on weak": "+a -b", "weak on work": "+a -b"}

    check = await check_work(attempt, runs, ["weak"], repair_number=1, weakening_commits=("weak",))

    assert (check.restored_commits, check.outcome) == (restored, outcome)


@pytest.mark.parametrize(
    ("on_weak", "gone_in", "restored", "lost"),
    [
        ("+a +b", ("weak",), ("weak",), ()),
        ("+a +b", ("weak", "built work"), (), ()),
        ("+a -b", ("weak", "built work"), ("weak",), ("test_a.py::b",)),
    ],
)
async def test_repair_ends_a_warning_about_a_lost_test_only_by_bringing_it_back(
    attempt, monkeypatch, *, on_weak, gone_in, restored, lost
):
    async def read_suite(git, before, commit, commands):
        suite = await attempt.repository.read_earlier_suite(git, before, commit, commands)
        is_gone = before == "strong" and commit in gone_in
        return replace(suite, lost_tests=(WrittenTest("test_a.py", "b", ""),) * is_gone)

    monkeypatch.setattr(check_module, "read_earlier_suite", read_suite)
    attempt.repository.starts["weak"] = ["strong"]
    runs = {"work": "+a +c", "strong on work": "+a +b", "strong on weak": on_weak}

    check = await check_work(attempt, runs, ["weak"], repair_number=1, weakening_commits=("weak",))

    assert (check.restored_commits, check.lost_tests) == (restored, lost)


async def test_repair_that_brings_back_one_of_two_lost_tests_records_it(attempt, monkeypatch):
    async def read_suite(git, before, commit, commands):
        suite = await attempt.repository.read_earlier_suite(git, before, commit, commands)
        names = {"weak": "bc", "built work": "b"}.get(commit, "") if before == "strong" else ""
        return replace(suite, lost_tests=tuple(WrittenTest("test_a.py", name, "") for name in names))

    monkeypatch.setattr(check_module, "read_earlier_suite", read_suite)
    attempt.repository.starts["weak"] = ["strong"]
    loss = EarlierTestsCheck(EarlierTestsOutcome.PASS, lost_tests=("test_a.py::b", "test_a.py::c"))
    job = {"weakening_commits": ("weak",), "judged_commits": (JudgedCommit(1, "weak", CommitProof(loss)),)}

    check = await check_work(attempt, {"work": "+a +c", "strong on weak": "+a +b +c"}, ["weak"], **REPAIR, **job)

    assert (check.restored_commits, check.restored_tests) == ((), ("test_a.py::c",))


async def test_tests_of_a_dropped_issue_are_not_missed(attempt, monkeypatch):
    monkeypatch.setattr(StartFinder, "remove_issue", returning("base"))
    check = await check_work(attempt, {"tip on work": "+a -b"}, ["tip"], repair_number=1, issue_to_revert=3)
    assert check.outcome == "not-needed"


@pytest.mark.parametrize(("with_the_work", "counts"), [("+a +b +c", (3, 1)), ("+a", (1, 0))])
async def test_revert_may_remove_the_cases_that_the_work_added_as_data(attempt, monkeypatch, with_the_work, counts):
    """No test's text goes with such a case, so only the counts show it."""
    monkeypatch.setattr(StartFinder, "remove_merges", returning("reverted"))
    runs = {"base": read_run(with_the_work), "reverted": read_run("+a +b")}
    monkeypatch.setattr(CommitRuns, "recall_run", lambda _, commit: returning(runs[commit])())
    revert = RevertTask("main", ())
    monkeypatch.setattr(work_tests, "WorkChecker", lambda spec, *rest: WorkChecker(replace(spec, revert=revert), *rest))

    check = await check_work(attempt, {}, ["base"])

    assert (check.before.passed, check.own_removed_count) == counts


async def test_repair_is_checked_although_the_built_commit_is_the_one_that_the_agent_has_made(attempt, monkeypatch):
    """With the same subject in the same second, both have one id."""
    monkeypatch.setattr(attempt.workspace, "build_commit", returning("work"))

    check = await check_work(attempt, {"base on work": "+a -b"}, ["base"], **REPAIR)

    assert check.outcome == "fail"
