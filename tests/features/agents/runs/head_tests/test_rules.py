"""The pure rules of the tests of heads: when one may begin, and what its check may say."""

import pytest

from bot.basics.record import replace
from bot.features.agents.runs.head_tests.check import render_tests_check
from bot.features.agents.runs.head_tests.requests import QUIET_TIME, is_push_to_test
from bot.features.agents.runs.head_tests.result import HeadOutcome, cut_before_path, judge_head
from bot.features.agents.runs.head_tests.scheduling import find_readiness
from bot.findings.judged_commit import JudgedCommit
from bot.findings.of_commits import list_commit_findings, list_commits_to_restore
from bot.findings.stored import list_issue_findings, list_judged_commits
from bot.orchestrator.jobs.job import Readiness
from bot.orchestrator.say.audience import Audience
from bot.record.codec import encode_document
from bot.record.inbound import ItemChange, ItemWritten
from bot.record.proof import (
    BaseComparison,
    CommitProof,
    EarlierTestsCheck,
    EarlierTestsOutcome,
    NewFailures,
    SuiteCounts,
)
from bot.record.snapshots import Branches
from bot.state.feature_tables.merge_tests import MERGE_TESTS, HeadTestRequest, MergedFiles, MergeTest, MergeTestOutcome
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit
from tests.state.harness import API, DOCS, ISSUE, NOW, PULL, WEB, build_state


@pytest.mark.parametrize(
    ("is_on", "change", "is_tested"),
    [
        (True, {}, True),
        (False, {}, False),
        (True, {"branches": Branches("", "")}, False),
        (True, {"branches": None}, False),
        (True, {"imported": True}, False),
        (True, {"head": "old"}, False),
    ],
)
def test_only_a_new_head_from_the_same_repository_is_tested_and_only_with_the_key(is_on, change, is_tested):
    state = build_state(test_pull_requests=is_on)
    state.head_commits = state.head_commits.set(PULL, "old")
    state.head_reported_at = state.head_reported_at.set(PULL, NOW)
    written = ItemWritten(None, state.items[PULL], ItemChange.OTHER, head="new", branches=Branches("", "work"))

    assert is_push_to_test(replace(written, **change), state) == is_tested


@pytest.mark.parametrize(
    ("follows_push", "age", "readiness"),
    [(False, 0, Readiness.READY), (True, 0, Readiness.BETTER_LATER), (True, QUIET_TIME, Readiness.READY)],
)
def test_push_that_follows_another_waits_for_a_quiet_time(follows_push, age, readiness):
    order = HeadTestRequest("head", NOW - age, follows_push=follows_push)

    assert find_readiness(PULL, order, build_state(), NOW) is readiness


@pytest.mark.parametrize(
    ("name", "shown"),
    [
        ("tests/test_a.py::test_b[1]", "tests/test_a.py::test_b[1]"),
        ("TestSum/empty", "TestSum/empty"),
        ("test_b[/Users/noor/x]", "test_b[…"),
        (r"test_b[C:\Users\Noor B\x]", "test_b[…"),
        (r"reads \\laptop\share", "reads …"),
        ("test_b[~/x]", "test_b[…"),
        ("test_b[-I/Users/noor]", "test_b[…"),
        ("opens https://noor:key@host", "opens https:…"),
        ("/Users/noor/test_a.py::test_b", ""),
        ("../../Users/noor/test_a.py", ""),
    ],
)
def test_name_of_a_test_is_cut_where_a_path_of_the_machine_may_begin(name, shown):
    assert cut_before_path(name) == shown


@pytest.mark.parametrize(
    ("name", "shown"),
    [
        ("test_shop.Orders.test_each (customer='Noor')", "test_shop.Orders.test_each"),
        ("test_shop.Orders.test_each [Noor] (row=1)", "test_shop.Orders.test_each"),
        ("tests/test_a.py::test_b[Noor [1] (x)]", "tests/test_a.py::test_b"),
        ("tests/test_a.py::test_b[Noor] (in web)", "tests/test_a.py::test_b (in web)"),
        ("test_a.B.test_c (name='Noor (in Paris)')", "test_a.B.test_c"),
        ("app/[id]-page/test_a.py::test_b (name='Noor')", "app/[id]-page/test_a.py::test_b"),
        ("TestUtils/test_a.py::test_b[Noor]", "TestUtils/test_a.py::test_b"),
        ("Tests/Shop.Tests.ps1 > sums", "Tests/Shop.Tests.ps1 > sums"),
        ("example.org/shop.TestSum/Noor/[1]", "example.org/shop.TestSum"),
        ("example.org/shop.FuzzSum/Noor::1 (in api)", "example.org/shop.FuzzSum (in api)"),
        ("TestSum/noor@example.org", "TestSum"),
        ('cart > sums {"name": "Noor"}', "cart > sums"),
    ],
)
def test_check_names_a_test_once_and_without_its_parameters(name, shown):
    proof = CommitProof(new_failures=NewFailures((name, name.replace("Noor", "Ada")), count=2))
    test = MergeTest(MergeTestOutcome.FAILED, (MergedFiles(API, ("base", "head")),), proof="proof")
    state = build_state((MERGE_TESTS, PULL, (test,)))

    result = judge_head(PULL, "head", state, {"proof": encode_document(proof).decode()}.get)

    assert (result.names, result.count) == ((shown,), 1)


@pytest.mark.parametrize(("sibling", "names"), [(DOCS, ("test_vat",)), (WEB, ())])
def test_check_names_no_command_and_no_test_that_ran_with_hidden_code(sibling, names):
    proof = CommitProof(new_failures=NewFailures(("test_vat",), ("env KEY=hunter2 make",), 2), test_output="hunter2")
    files = (MergedFiles(API, ("base", "head")), MergedFiles(sibling, ("tip",)))
    state = build_state((MERGE_TESTS, PULL, (MergeTest(MergeTestOutcome.FAILED, files, proof="proof"),)))
    get_text = {"proof": encode_document(proof).decode()}.get

    result = judge_head(PULL, "head", state, get_text)

    assert (result.outcome, result.names) == (HeadOutcome.FAILED, names)
    assert "hunter2" not in repr(render_tests_check(PULL, "head", result, Audience(state, get_text, "", None, NOW)))


@pytest.mark.parametrize(
    ("parent", "causes"), [("by hand", ["earlier-tests-fail"]), ("a later one by hand", ["no-record"])]
)
def test_verdict_after_a_repair_covers_the_commits_of_the_person_as_far_as_they_were_tested(parent, causes):
    weakened = EarlierTestsCheck(EarlierTestsOutcome.FAIL, ("test_vat",), ("test_shop.py",))
    proofs = {
        "own": CommitProof(weakened, new_failures=NewFailures(("test_sum",), count=1)),
        "repair": CommitProof(EarlierTestsCheck(EarlierTestsOutcome.NOT_NEEDED), parent=parent),
    }
    files = (MergedFiles(API, ("base", "by hand")),)
    test = MergeTest(MergeTestOutcome.FAILED, files, proof="own", judges_foreign_commits=True)
    repair = PushedCommit(PULL, "mended", tests="tests", is_repair=True, proof="repair")
    state = build_state((MERGE_TESTS, PULL, (test,)), (PUSHED_COMMITS, ISSUE, (repair,)))
    get_text = {name: encode_document(proof).decode() for name, proof in proofs.items()}.get

    findings = list_issue_findings(ISSUE, PULL, state, get_text, "mended")

    assert [finding.kind for finding in findings] == [*causes, "no-reviewer"]
    assert list_commits_to_restore(list_judged_commits(ISSUE, PULL, state, get_text, "mended")) == []


LACKS_HUGO = BaseComparison(unchecked_commands=("make site",), missing_programs=("hugo",))


@pytest.mark.parametrize(
    ("changed_tests", "newer", "head", "expected"),
    [
        ((), None, "work", ("tests-hold", ())),
        (("test_site.py",), None, "work", ("unchecked-commands", ())),
        ((), LACKS_HUGO, "work", ("unchecked-commands", ("hugo",))),
        ((), None, "an earlier one", ("unchecked-commands", ("hugo",))),
    ],
)
def test_program_is_no_longer_missed_once_a_test_of_the_head_has_found_it(changed_tests, newer, head, expected):
    check = EarlierTestsCheck(EarlierTestsOutcome.PASS, changed_files=changed_tests)
    proofs = {"pushed": CommitProof(check, comparison=LACKS_HUGO), "tested": CommitProof(comparison=newer)}
    test = MergeTest(MergeTestOutcome.PASSED, (MergedFiles(API, ("base", head)),), proof="tested")
    delivery = PushedCommit(PULL, "work", tests="tests", proof="pushed")
    state = build_state((MERGE_TESTS, PULL, (test,)), (PUSHED_COMMITS, ISSUE, (delivery,)))
    get_text = {name: encode_document(proof).decode() for name, proof in proofs.items()}.get

    finding = list_issue_findings(ISSUE, PULL, state, get_text, "work")[0]

    assert (finding.kind, finding.missing_programs) == expected


def test_failing_test_is_not_also_counted_as_one_that_is_gone():
    check = EarlierTestsCheck(
        EarlierTestsOutcome.NOT_NEEDED, before=SuiteCounts(passed=40), after=SuiteCounts(passed=39)
    )
    proof = CommitProof(check, new_failures=NewFailures(("test_sum",), count=1))

    findings = list_commit_findings([JudgedCommit(1, "by hand", proof, is_foreign=True)])

    assert [finding.kind for finding in findings] == ["new-failures"]
