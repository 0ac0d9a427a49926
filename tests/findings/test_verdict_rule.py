"""Which verdict the commits of an issue get."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import Language
from bot.findings.command_results import split_checking_commands, word_command_results
from bot.findings.finding import decide_verdict
from bot.findings.judged_commit import JudgedCommit
from bot.findings.of_commits import add_commit, list_commit_findings
from bot.findings.wording import word_test_facts, word_verdict
from bot.record.codec import encode_document
from bot.record.proof import (
    MAX_PROOF_BYTES,
    BaseComparison,
    BrokenFile,
    CommitProof,
    CriterionAnswer,
    CriterionStatus,
    EarlierTestsCheck,
    EarlierTestsOutcome,
    FileCheck,
    FileFault,
    ModelReview,
    ReviewFailure,
    ReviewObjection,
    SuiteCounts,
    clean_proof,
)
from bot.runner.testing.comparison import compare_runs
from bot.runner.testing.judging import Judgement
from tests.runner.testing.harness import build_run

AGREES = ModelReview("judge")
OBJECTS = ModelReview("judge", findings=(ReviewObjection("A stub."),))
FAILED = ModelReview("judge", ReviewFailure.LIMIT)
ONE, TWO = SuiteCounts(1), SuiteCounts(2)


def commit(outcome="not-needed", review=None, **check):
    proof = CommitProof(EarlierTestsCheck(EarlierTestsOutcome(outcome), **check), review=review)
    return JudgedCommit(1, "", proof, weakens_tests=proof.fails_earlier_tests)


def answer(criterion, status):
    return commit(review=ModelReview("judge", criteria=(CriterionAnswer(criterion, CriterionStatus(status)),)))


def compared(uncovered=(), **comparison):
    proof = replace(commit().proof, comparison=BaseComparison(**comparison), uncovered_folders=uncovered)
    return JudgedCommit(1, "abc", proof)


def with_files(row, **check):
    return replace(row, proof=replace(row.proof, files=FileCheck(**check)))


def only_documents(row, **check):
    return with_files(row, changes_only_documents=True, **check)


DEAD_LINK = {"broken": (BrokenFile("README.md", FileFault.DEAD_LINK, 3, "gone.md"),), "broken_count": 1}
WITHOUT_COMMAND = JudgedCommit(1, "", CommitProof(), has_test_command=False)
NEVER_WORKED = compared(unchecked_commands=("pytest",), has_only_unproven_gaps=True)
BROKEN_OFF = replace(commit(), broke_off=True)
MERGE_OF_BASE = JudgedCommit(1, "", replace(commit().proof, merged_onto="0"))
STORIES = {
    "nothing-found": [
        ("tests-hold", commit("pass", lost_tests=("test_vat",)), commit("pass", restored_commits=("0",))),
        ("idle-commands", compared(idle_commands=("ruff check",))),
        ("documents-hold", only_documents(WITHOUT_COMMAND)),
        ("documents-hold", only_documents(commit(had_no_test=True))),
        ("documents-hold", only_documents(NEVER_WORKED)),
        ("tests-hold", only_documents(commit())),
        ("tests-hold", with_files(commit(), **DEAD_LINK), with_files(commit())),
        ("no-reviewer", commit()),
        ("old-failures", compared(old_failures=("test_vat",))),
        ("mended", compared(mended=("test_vat",)), commit()),
        ("unsteady", compared(unsteady=("test_vat",)), commit()),
        ("tests-hold", compared(unchecked_commands=("make",)), commit()),
        ("adds-no-test", commit(adds_no_test=True)),
        ("tests-hold", commit(before=ONE, after=SuiteCounts(1, skipped=1))),
        ("tests-hold", commit("pass", changed_files=("a",), before=ONE, after=SuiteCounts(1, 1))),
        ("tests-hold", commit("fail"), commit("pass", restored_commits=("0",))),
        ("tests-hold", commit("pass", before=TWO, after=ONE), commit(after=TWO)),
        ("tests-hold", commit(had_no_test=True), commit()),
        ("reviewer-agrees", commit(review=OBJECTS), commit(review=AGREES)),
        ("reviewer-agrees", BROKEN_OFF, commit(review=AGREES)),
        ("reviewer-agrees", answer("Whole plan: XML", "cannot-tell")),
        ("reviewer-agrees", commit(review=AGREES), MERGE_OF_BASE),
        ("tests-hold", commit(), BROKEN_OFF, commit()),
        ("tests-hold", commit("pass", before=ONE, after=ONE, skips_earlier_tests=True)),
        ("tests-hold", commit("pass", had_no_test=True), commit()),
    ],
    "not-checked": [
        ("no-test-command", with_files(WITHOUT_COMMAND)),
        ("no-test-command", with_files(WITHOUT_COMMAND), only_documents(WITHOUT_COMMAND)),
        ("unchecked-commands", with_files(NEVER_WORKED)),
        ("unchecked-commands", only_documents(compared(unchecked_commands=("make html",)))),
        ("unchecked-files", only_documents(WITHOUT_COMMAND, unchecked=("huge.json",))),
        ("unchecked-files", with_files(commit(), unchecked=("huge.json",)), with_files(commit())),
        ("no-record",),
        ("unchecked-commands", commit(), compared(unchecked_commands=("make",))),
        ("uncovered-folders", compared(uncovered=("web",)), commit()),
        ("earlier-tests-unknown", JudgedCommit(1, ""), commit()),
        ("earlier-tests-unknown", commit("turned-off"), commit()),
        ("no-test-command", JudgedCommit(1, "", has_test_command=False)),
        ("had-no-test", commit(had_no_test=True, review=AGREES)),
        ("only-in-workspace", replace(commit(), only_in_workspace=True)),
        ("not-reviewed", commit(review=FAILED)),
        ("review-outdated", commit(review=AGREES), commit()),
        ("reviewer-cannot-tell", answer("XML", "cannot-tell")),
    ],
    "worth-a-look": [
        ("fewer-tests", commit("pass", before=ONE, after=ONE, lost_tests=("test_vat",)), commit(after=TWO)),
        ("broken-files", only_documents(WITHOUT_COMMAND, **DEAD_LINK)),
        ("broken-files", with_files(commit(), **DEAD_LINK), commit()),
        ("earlier-tests-fail", commit("fail"), commit(review=AGREES)),
        ("failures-ignored", commit(after=SuiteCounts(1, failed=1))),
        ("fewer-tests", commit("pass", before=TWO, after=ONE), commit(before=ONE, after=ONE)),
        ("fewer-tests", commit("pass", had_no_test=True)),
        ("reviewer-objects", commit(review=OBJECTS), commit(review=FAILED)),
        ("reviewer-objects", answer("XML", "not-met")),
        ("broke-off", BROKEN_OFF, commit()),
        ("broke-off", BROKEN_OFF, replace(commit(review=AGREES), broke_off=True), commit()),
        ("broke-off", BROKEN_OFF, commit(review=FAILED)),
        ("failures-ignored", commit(ignored_failures=("test_vat",))),
        ("fewer-tests", commit("pass", before=ONE, after=SuiteCounts(1, skipped=1), skips_earlier_tests=True)),
        ("fewer-tests", commit("pass", before=TWO, had_no_test=True)),
        ("fewer-tests", commit("pass", before=TWO, after=ONE), commit()),
        ("fewer-tests", commit("pass", before=TWO, after=ONE), JudgedCommit(1, "")),
    ],
}


@pytest.mark.parametrize(
    ("result", "cause", "pushes"),
    [(result, cause, pushes) for result, stories in STORIES.items() for cause, *pushes in stories],
)
def test_work_and_its_repairs_get_one_verdict_with_a_reason(result, cause, pushes):
    commits = []
    for position, push in enumerate(pushes):
        commits = add_commit(commits, replace(push, commit=str(position), is_repair=position > 0))
    findings = list_commit_findings(commits)
    assert decide_verdict(findings) == result
    assert cause in [finding.kind for finding in findings]


@pytest.mark.parametrize(("language", "claim"), [(Language.ENGLISH, "commands pass"), (Language.FRENCH, "réussissent")])
def test_work_with_old_failures_is_not_said_to_pass_its_tests(language, claim):
    for work, is_green in ((compared(), True), (compared(old_failures=("test_vat",)), False)):
        assert (claim in word_verdict(list_commit_findings([work]), language).reasons[0].words) == is_green
        assert split_checking_commands(["make"], work) == ((["make"], []) if is_green else ([], ["make"]))


def test_lost_test_that_a_repair_brought_back_is_no_longer_listed():
    work = commit("pass", lost_tests=("test_vat", "test_net"))
    repair = replace(commit("pass", restored_tests=("test_net",)), commit="1", is_repair=True)

    reason = word_verdict(list_commit_findings([work, repair]), Language.ENGLISH).reasons[0]

    assert [name for detail in reason.details for name in detail.names] == ["test_vat"]


def test_unchecked_command_is_not_among_those_that_passed_even_if_its_name_was_cut():
    work = compared(unchecked_commands=("make lint", "npm run ty…", "x" * 550))
    commands = ["make", "make lint", "make lint (in web)", "npm run types", "x" * 500]
    assert split_checking_commands(commands, work) == (["make", "make lint (in web)"], [])


def test_huge_proof_is_masked_and_cut_to_what_the_bot_accepts():
    names = ("secret\udcff" + "界" * 2_000,) * 100
    proof = commit("fail", failed_tests=names, changed_files=names).proof
    encoded = encode_document(clean_proof(proof, lambda text: text.replace("secret", "***")))
    assert len(encoded) < MAX_PROOF_BYTES
    assert b"secret" not in encoded


@pytest.mark.parametrize(
    ("commits", "causes"),
    [
        ([commit()], {"tests-hold", "no-reviewer"}),
        (
            [commit(review=AGREES), replace(commit(adds_no_test=True), commit="1", is_repair=True)],
            {"tests-hold", "review-outdated"},
        ),
        (
            [JudgedCommit(1, "", CommitProof(uncovered_folders=("web",)), has_test_command=False)],
            {"no-test-command", "no-reviewer"},
        ),
    ],
)
def test_verdict_gives_no_reason_that_does_not_hold(commits, causes):
    assert {finding.kind for finding in list_commit_findings(commits)} == causes


def test_work_is_not_checked_once_its_pull_request_has_untested_commits():
    assert decide_verdict(list_commit_findings([commit()], has_untested_commits=True)) == "not-checked"


def test_only_the_commands_that_failed_are_said_to_have_old_failures():
    work = compared(old_failures=("test_vat",), failed_commands=("make",))
    assert split_checking_commands(["lint", "make"], work) == (["lint"], ["make"])


def test_old_errors_of_a_type_checker_are_no_tests_and_leave_the_passing_command_green():
    errors = ("app.py: arg-type", "web.py: arg-type")
    work = compared(old_failures=errors, unchecked_commands=("mypy",), failed_commands=("mypy",))

    assert split_checking_commands(["pytest", "mypy"], work) == (["pytest"], [])
    for language in Language:
        [reason] = (
            row for row in word_verdict(list_commit_findings([work]), language).reasons if row.cause == "old-failures"
        )
        assert "test" not in f"{reason.words} {reason.details[0].words}"


@pytest.mark.parametrize(
    ("work", "words"),
    [
        (WITHOUT_COMMAND, "No tests are known to have passed."),
        (only_documents(WITHOUT_COMMAND, checked_count=2), "ecos checked 2 changed text files."),
        (only_documents(compared(unchecked_commands=("make",), has_only_unproven_gaps=True)), "need no test."),
        (only_documents(compared(unchecked_commands=("make",))), "No tests are known to have passed."),
    ],
)
def test_work_on_documents_is_not_told_of_tests_that_the_repository_never_had(work, words):
    (results,) = word_command_results(["make"] if work.has_test_command else [], [work], Language.ENGLISH)

    assert words in results.words


@pytest.mark.parametrize(
    ("counts", "in_verdict", "label"),
    [(ONE, "The tests pass,", "Tests passed:"), (None, "The commands pass,", "Commands passed:")],
)
def test_tests_are_said_to_pass_only_if_some_were_counted(counts, in_verdict, label):
    work = [commit(after=counts)]

    assert word_verdict(list_commit_findings(work), Language.ENGLISH).reasons[0].words.startswith(in_verdict)
    assert word_command_results(["make"], work, Language.ENGLISH)[0].words == label


def test_work_without_a_working_command_says_how_it_is_tested_once_there_is_one():
    reason = word_verdict(list_commit_findings([WITHOUT_COMMAND]), Language.ENGLISH).reasons[0]

    assert "the merge first tests this work with them. Otherwise, run `ecos run tests" in reason.details[0].words


WITHOUT_TEST = commit(adds_no_test=True)


@pytest.mark.parametrize(("language", "passed"), [(Language.ENGLISH, "passed"), (Language.FRENCH, "réussi")])
@pytest.mark.parametrize("old_failures", [(), ("test_vat",)])
def test_passing_commands_follow_words_about_them_and_no_caveat(language, passed, old_failures):
    failed = ("npm test", "build") if old_failures else ("npm test",)
    work = compared(unchecked_commands=("npm test",), failed_commands=failed, old_failures=old_failures)

    (results,) = word_command_results(["build", "npm test"], [work], language)

    caveat, _, label = results.words.rpartition(". ")
    assert results.commands == ("build",)
    assert ("base" in caveat, passed in label) == (True, True)


@pytest.mark.parametrize(
    ("work", "is_said"),
    [
        (WITHOUT_TEST, True),
        (replace(WITHOUT_TEST, is_foreign=True), False),
        (replace(WITHOUT_TEST, is_repair=True), False),
        (commit(adds_no_test=True, before=SuiteCounts(3, failed=2), after=SuiteCounts(5)), False),
        (commit(adds_no_test=True, before=SuiteCounts(3, failed=2), after=SuiteCounts(3)), True),
    ],
)
def test_lack_of_a_new_test_is_said_only_of_an_agents_new_code(work, is_said):
    in_verdict = any(finding.kind == "adds-no-test" for finding in list_commit_findings([work]))
    beside_commit = any("adds no test" in remark.words for remark in word_test_facts(work, Language.ENGLISH))

    assert (in_verdict, beside_commit) == (is_said, is_said)


@pytest.mark.parametrize(("language", "words"), [(Language.ENGLISH, "{} failed"), (Language.FRENCH, ": {}.")])
def test_counts_have_the_failures_of_both_runs(language, words):
    work = commit(before=SuiteCounts(219, 1, failed=3), after=SuiteCounts(220, 1), failure_count=2)

    (counts,) = word_test_facts(work, language)

    now, _, before = counts.words.partition("219")
    assert (words.format(2) in now, words.format(3) in before) == (True, True)


@pytest.mark.parametrize(("language", "library"), [(Language.ENGLISH, "library"), (Language.FRENCH, "bibliothèque")])
@pytest.mark.parametrize(("linter", "is_named"), [("lint !", False), ("lint unlinked !", True)])
def test_failing_linter_is_put_down_to_a_library_only_if_it_misses_one(language, library, linter, is_named):
    before, after = build_run(test="+a", mypy="lint !"), build_run(test="+a", mypy=linter)
    comparison = Judgement(after, compare_runs(before, after)).summarize_for_review(before)

    verdict = word_verdict(list_commit_findings([JudgedCommit(1, "abc", CommitProof(comparison=comparison))]), language)

    (reason,) = (row for row in verdict.reasons if row.cause == "idle-commands")
    assert (library in reason.words) == is_named


@pytest.mark.parametrize(("has_untested_commits", "is_said"), [(False, True), (True, False)])
def test_copy_is_said_to_equal_its_source_only_until_somebody_adds_a_commit(has_untested_commits, is_said):
    copy = JudgedCommit(1, "abc", CommitProof(overwritten_paths=()), has_test_command=False)

    findings = list_commit_findings([copy], has_untested_commits=has_untested_commits)

    assert ("equals the approved version" in str(word_verdict(findings, Language.ENGLISH))) == is_said


def test_copy_that_leaves_a_file_out_is_said_to_equal_its_source_only_in_the_copied_files():
    proof = CommitProof(overwritten_paths=(), removed_paths=("hooks/sql",))

    findings = list_commit_findings([JudgedCommit(1, "abc", proof, has_test_command=False)])

    assert "Each copied file equals the approved version" in str(word_verdict(findings, Language.ENGLISH))


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize(("site", "is_about_documents"), [("", False), ("unproven", True), ("lint", False)])
def test_verdict_names_a_missing_program_once(language, site, is_about_documents):
    run = build_run(test="+a", site=f"! missing {site}")
    comparison = Judgement(run, compare_runs(run, run)).summarize_for_review(run)
    pushed = commit()
    pushed = replace(pushed, proof=replace(pushed.proof, comparison=comparison))

    verdict = word_verdict(list_commit_findings([only_documents(pushed) if is_about_documents else pushed]), language)

    assert " ".join(reason.words for reason in verdict.reasons).count("`hugo`") == 1


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize(("tests", "result"), [("+a +b", "nothing-found"), ("+a -b", "not-checked")])
def test_verdict_names_withheld_files_and_takes_no_failure_without_them_for_an_old_one(language, tests, result):
    run = build_run(test=tests)
    comparison = Judgement(run, compare_runs(run, run), withheld_files=(".env",)).summarize_for_review(run)
    judged = replace(commit(), proof=replace(commit().proof, comparison=comparison))

    verdict = word_verdict(list_commit_findings([judged]), language)

    assert verdict.result == result
    assert not any("already occur" in reason.words or "déjà sur" in reason.words for reason in verdict.reasons)
    assert (".env",) in [remark.names for remark in verdict.reasons[0].details]
    assert split_checking_commands(["test"], judged) == (["test"] * run.has_passed, [])


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("tests", ["+a -b", "!"], ids=["old failures", "nothing to compare"])
def test_verdict_names_local_files_once_if_the_base_may_fail_for_lack_of_one(language, tests):
    run = build_run(test=tests)
    comparison = Judgement(run, compare_runs(run, run), unlisted_env_files=(".env",)).summarize_for_review(run)
    judged = replace(commit(), proof=replace(commit().proof, comparison=comparison))

    verdict = word_verdict(list_commit_findings([judged]), language)

    remarks = [remark for reason in verdict.reasons for remark in reason.details]
    assert [remark.names for remark in remarks if "`local_files`" in remark.words] == [(".env",)]
