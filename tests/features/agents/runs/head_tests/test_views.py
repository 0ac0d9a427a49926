"""What the brief and a merge say of a person's pull request."""

from contextlib import nullcontext

import pytest

from bot.cli.client.ledger import LedgerView
from bot.cli.main import main
from bot.cli.plans.review import describe_checks
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.pulls.merging.request.arguments import JudgeChecks, ListMerge, RequestMerge, ShownPull
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.check_records import NEVER_STARTED
from bot.record.proof import CommitProof, FileCheck, NewFailures
from tests.features.agents.runs.head_tests.harness import FAILING, NUMBER, PULL, SOUND, OwnPullHarness, report, take_job
from tests.features.agents.runs.run_harness import WAZAA
from tests.features.oversight.awareness.needs_harness import read_needs, read_step, view
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY
from tests.findings.surfaces import Surface, read_terminal

pytestmark = pytest.mark.slow


def open_pull_with_ci(conclusion):
    harness = OwnPullHarness()
    harness.open_pull()
    harness.act(acts.EndWorkflow("anna", WAZAA, "build", conclusion, NUMBER))
    harness.wait(8_000)
    return harness


def request_merge(harness):
    [row] = harness.ask(ListMerge(PULL)).pulls
    harness.ask(RequestMerge(PULL, (ShownPull(row.item, row.head, row.base, row.tester),)))
    return row


def read_brief(harness):
    pull = harness.get_item_id(PULL)
    return [describe_entry(entry, view(harness)) for entry in read_needs(harness) if entry.item == pull]


@pytest.mark.parametrize(
    ("second_test", "ending"),
    [
        ({"proof": FAILING}, f"Next: fix what fails in {PULL}"),
        ({"outcome": "conflict"}, f"Next: resolve the conflict of {PULL}"),
        ({"proof": SOUND}, f"Next: remove what stops the merge of {PULL}"),
    ],
)
def test_failed_test_comes_before_ci_that_never_started_and_the_request_tests_again(second_test, ending):
    harness = open_pull_with_ci(NEVER_STARTED)
    report(harness, take_job(harness), FAILING)

    row = request_merge(harness)

    assert row.will_stop
    assert row.note.startswith("fails its tests on the files that its merge would give.")
    assert "--without-ci" not in row.note
    report(harness, harness.wait_with_runner(20), **second_test)
    harness.wait(20_000)
    assert read_step(harness, PULL).words.startswith(ending)


def test_comment_names_the_failed_test_before_ci_and_has_it_run_again():
    harness = open_pull_with_ci(NEVER_STARTED)
    report(harness, take_job(harness), FAILING)

    reply = harness.tell("/ecos merge")
    harness.tell("/ecos merge")

    assert "fails its tests" in reply
    assert "--without-ci" not in reply
    assert harness.wait_with_runner(20)


@pytest.mark.parametrize(
    ("ci", "result", "words"),
    [
        (NEVER_STARTED, {"outcome": "conflict"}, "has a conflict"),
        (NEVER_STARTED, {"proof": FAILING}, "fails its tests (`test_vat`). Next: fix what fails"),
        (NEVER_STARTED, {}, "has a check that never started: `build`"),
        ("failure", {}, "has a failed check (`build`). Next: fix what fails"),
        ("success", {}, "` waits for your review: "),
    ],
)
def test_brief_waits_for_the_result_and_names_what_would_stop_the_merge(ci, result, words):
    harness = open_pull_with_ci(ci)
    assert read_brief(harness) == []

    report(harness, take_job(harness), **result)

    [line] = read_brief(harness)
    assert words in line


def test_brief_lists_the_pull_request_if_no_runner_takes_its_test():
    harness = OwnPullHarness()
    harness.open_pull()
    harness.wait(120_000)

    assert len(read_brief(harness)) == 1


def test_plan_does_not_deny_the_check_of_ecos():
    harness = OwnPullHarness()
    harness.plan = PULL
    harness.open_pull()
    job = take_job(harness)
    assert "ecos / tests: A runner is to test this commit." in read_terminal(harness)[Surface.WHOLE_PLAN]
    report(harness, job)

    printed = read_terminal(harness)[Surface.WHOLE_PLAN]
    assert "ecos / tests: The tests pass." in printed
    assert "none from CI" not in printed
    assert describe_checks(harness.ask(JudgeChecks((PULL,))).summaries[0]) == "none from CI"


@pytest.mark.parametrize(
    ("files", "words"),
    [
        (FileCheck(1), "no test command, files checked"),
        (FileCheck(unchecked=("a.py",), unchecked_count=1), "no test command, not all files checked"),
    ],
)
def test_merge_without_a_test_command_says_whether_the_files_are_checked(files, words):
    harness = OwnPullHarness(MERGE_ENABLED_POLICY)
    harness.open_pull()
    take_job(harness, has_tests=False)

    row = request_merge(harness)
    job = harness.wait_with_runner(20, has_tests=False)

    assert row.test == "Without a test command, ecos only checks that the changed files still parse."
    assert harness.ask(ListMerge(PULL)).request[0].note.startswith("waits for the check of its changed files")
    report(harness, job, CommitProof(files=files), "no-command")
    harness.settle()
    step = harness.ask(ListMerge(PULL)).request[0].steps[0]
    assert harness.is_merged
    assert (step.state, step.words) == ("skipped", words)


@pytest.mark.parametrize("is_tested_before_request", [False, True])
@pytest.mark.parametrize(
    ("needs_no_tests", "words"), [(False, "no new failure"), (True, "none needed for documents, files checked")]
)
def test_merge_whose_commands_fail_on_the_base_does_not_say_that_tests_passed(
    is_tested_before_request, needs_no_tests, words
):
    harness = OwnPullHarness() if is_tested_before_request else OwnPullHarness(MERGE_ENABLED_POLICY)
    harness.open_pull()
    result = {"has_old_failures": True, "needs_no_tests": needs_no_tests}
    job = take_job(harness)
    if is_tested_before_request:
        report(harness, job, **result)
    request_merge(harness)
    if not is_tested_before_request:
        report(harness, harness.wait_with_runner(20), **result)
    harness.settle()

    assert harness.is_merged
    assert harness.ask(ListMerge(PULL)).request[0].steps[0].words == words


def test_summary_names_only_the_first_of_many_failed_tests():
    harness = OwnPullHarness()
    harness.plan = PULL
    harness.open_pull()
    names = tuple(f"test_vat_{number}" for number in range(40))
    report(harness, take_job(harness), CommitProof(new_failures=NewFailures(names, count=95)))

    terminal = read_terminal(harness)

    assert "test_vat_9 and 85 more" in " ".join(terminal[Surface.PLAN_SUMMARY].replace("`", "").split())
    assert "test_vat_39 and 55 more" in " ".join(terminal[Surface.WHOLE_PLAN].replace("`", "").split())


@pytest.mark.parametrize(("proof", "step"), [(FAILING, "Next: fix what fails"), (SOUND, "Next: remove what stops")])
def test_next_step_of_a_held_pull_request_is_not_to_watch_it(proof, step, capfd, monkeypatch):
    harness = open_pull_with_ci(NEVER_STARTED)
    report(harness, take_job(harness), proof)
    ledger = nullcontext(LedgerView(harness.history, harness.state))
    monkeypatch.setattr("bot.cli.plans.comment_commands.open_ledger_view_or_empty", lambda _: ledger)
    for module in ("summary", "markdown"):
        monkeypatch.setattr(f"bot.cli.output.{module}.is_stdout_terminal", lambda: True)

    main(("plan", PULL), {})

    assert step in capfd.readouterr().out


def stop_merge_at_failed_test():
    harness = OwnPullHarness(MERGE_ENABLED_POLICY)
    harness.plan = PULL
    harness.open_pull()
    take_job(harness)
    request_merge(harness)
    report(harness, harness.wait_with_runner(20), FAILING, new_failures=("test_vat",))
    harness.wait(10_000)
    return harness


def test_pull_request_that_failed_the_test_of_its_merge_is_held():
    summary = read_terminal(stop_merge_at_failed_test())[Surface.PLAN_SUMMARY]

    assert "0 of 1 pull request can merge" in summary
    assert "(held)" in summary
    assert "Next: fix what fails" in summary
    assert summary.count("fails its tests") == 1


@pytest.mark.parametrize("has_begun", [False, True])
def test_plan_does_not_offer_the_repair_that_was_asked_for(has_begun):
    harness = stop_merge_at_failed_test()
    harness.tell("/ecos repair")
    if has_begun:
        harness.job(plan=None)
        assert "is being repaired" in read_terminal(harness)[Surface.PLAN_SUMMARY]

    terminal = read_terminal(harness)

    assert ("works on" if has_begun else "no runner is there") in terminal[Surface.PLAN_SUMMARY]
    for surface in (Surface.PLAN_SUMMARY, Surface.WHOLE_PLAN):
        assert "fix what fails" not in terminal[surface]


def test_stop_for_a_failed_test_stays_while_the_test_has_not_passed():
    harness = stop_merge_at_failed_test()

    harness.wait(60_000)

    assert harness.ask(ListMerge(PULL)).request[0].note.startswith("fails its tests")


def test_stop_for_a_failed_test_is_gone_after_a_push():
    harness = stop_merge_at_failed_test()
    harness.push()

    terminal = read_terminal(harness)

    assert "1 of 1 pull request can merge" in terminal[Surface.PLAN_SUMMARY]
    for text in (terminal[Surface.PLAN_SUMMARY], terminal[Surface.WHOLE_PLAN], *read_brief(harness)):
        assert "has stopped" not in text


def test_stop_for_a_push_stays():
    harness = OwnPullHarness(MERGE_ENABLED_POLICY)
    harness.plan = PULL
    harness.open_pull()
    take_job(harness)
    request_merge(harness)
    harness.push(pause=20_000)

    assert f"has stopped: {PULL} has a new commit" in read_terminal(harness)[Surface.PLAN_SUMMARY]
