"""Which work an attempt pushes, when it needs no agent, and what it tells the bot of the work."""

from unittest.mock import Mock

import pytest

from bot.findings.judged_commit import JudgedCommit
from bot.record.proof import (
    BaseComparison,
    CommitProof,
    EarlierTestsCheck,
    EarlierTestsOutcome,
    ModelReview,
    UnpublishedReason,
)
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.blame import failure_judge
from bot.runner.blame.agent_errors import FailureSignature
from bot.runner.folder import SavedAttempt
from bot.runner.prompts.siblings import SiblingNote, render_siblings_section
from bot.runner.publishing.saved_reports import locate_report
from bot.runner.testing import env_examples
from bot.runner.testing.earlier_tests.starts import StartFinder
from bot.runner.testing.set_up import SetUpRun
from bot.runner_api.runs import EarlierPush, SharedBranchTarget
from bot.toolchains.project_command import place_in_root
from tests.runner.scripted.attempt import ITEM
from tests.runner.scripted.repository import TOKEN, returning

pytestmark = pytest.mark.anyio
PLAN = SharedBranchTarget(branch="ecos/plan")
KINDS_OF_JOB = {"first": {}, "repair": {"repair_number": 1}, "joint": {"joint": PLAN}, "last": {"is_last": True}}
TESTS_FIRST = {"tests_first": True}
WEAKENED = EarlierTestsCheck(EarlierTestsOutcome.FAIL)


@pytest.mark.parametrize("kind", KINDS_OF_JOB)
@pytest.mark.parametrize(
    ("runs", "profile", "ending"),
    [
        ({"work": "+a -b"}, {}, "tests-failed"),
        ({"work": "+a -b", "base": "+a -b"}, {}, "pull-request"),
        ({"work": "+a -b", "base": "+a -b"}, TESTS_FIRST, "tests-failed"),
        ({"work": "!", "base": "!"}, {}, "base-failed"),
        ({"work": "no set-up"}, {}, "tests-failed"),
        ({"work": "no set-up", "base": "no set-up"}, {}, "setup-failed"),
    ],
)
async def test_failing_work_is_pushed_only_if_the_base_excuses_it(attempt, repository, *, kind, runs, profile, ending):
    repository.runs = runs
    repository.configure(**profile)

    result = await attempt.run("work", **KINDS_OF_JOB[kind])

    assert (result.ending, attempt.workspace.pushes) == (ending, ["work"] if ending == "pull-request" else [])


@pytest.mark.parametrize("run", ["!", "no set-up"])
async def test_attempt_that_fails_on_the_base_names_the_env_file_that_no_run_gets(
    attempt, repository, monkeypatch, run
):
    monkeypatch.setattr(env_examples, "list_ignored_env_files", returning([".env"]))
    repository.runs = {"work": run, "base": run}

    result = await attempt.run("work")

    assert result.failed_command.unlisted_env_file == ".env"


async def test_proof_of_work_with_old_failures_names_the_env_file_that_no_run_gets(attempt, repository, monkeypatch):
    monkeypatch.setattr(env_examples, "list_ignored_env_files", returning([".env"]))
    repository.runs = {"work": "+a -b", "base": "+a -b"}

    result = await attempt.run("work")

    assert result.delivered.proof.comparison.unlisted_env_files == (".env",)


@pytest.mark.parametrize(
    ("runs", "profile", "is_pushed"),
    [
        ({"work": "!", "base": "!"}, {}, True),
        ({"work": "!", "base": "!"}, TESTS_FIRST, True),
        ({"work": "!"}, {}, False),
        ({"work": "!"}, TESTS_FIRST, False),
        ({"work": "+a -b", "base": "!"}, TESTS_FIRST, False),
    ],
)
async def test_pass_in_the_workspace_counts_only_if_nothing_passes_elsewhere(
    attempt, repository, runs, profile, is_pushed
):
    repository.runs = runs | {"work in workspace": "+a +b"}
    repository.configure(**profile)

    result = await attempt.run("work")

    assert bool(attempt.workspace.pushes) is is_pushed
    assert not is_pushed or result.passed.only_in_workspace


@pytest.mark.parametrize(("work", "ending"), [("no set-up", "tests-failed"), ("", "pull-request")])
async def test_work_without_a_test_command_must_set_up_and_is_not_called_tested(
    attempt, repository, monkeypatch, work, ending
):
    monkeypatch.setattr("bot.runner.attempt.work_tests.run_set_up", returning(SetUpRun()))
    repository.runs = {"work": work}
    repository.configure(setup=place_in_root(("install",)), test=())

    result = await attempt.run("work")

    assert (result.ending, result.passed) == (ending, None)


FAILED_INSTALL = SetUpFailure(place_in_root(("install",))[0], "install", "the set-up command has failed", "no wheel")


@pytest.mark.parametrize(
    ("set_up", "is_told"),
    [
        (SetUpRun(), False),
        (SetUpRun(FAILED_INSTALL), True),
        (SetUpRun(unproven_failures=(FAILED_INSTALL,), lacks_links=True), True),
    ],
)
async def test_failed_set_up_is_told_as_such_and_not_as_an_attempt(attempt, repository, monkeypatch, set_up, is_told):
    monkeypatch.setattr("bot.runner.attempt.work_tests.run_set_up", returning(set_up))
    repository.configure(setup=place_in_root(("install",)))

    await attempt.run("work", despite_base=True)

    [prompt] = attempt.prompts
    assert ("## The set-up of this workspace" in prompt, "> no wheel" in prompt) == (is_told, is_told)
    assert "## The last attempt" not in prompt


async def test_failed_set_up_does_not_hide_why_the_last_attempt_failed(attempt, repository, monkeypatch):
    monkeypatch.setattr("bot.runner.attempt.work_tests.run_set_up", returning(SetUpRun(FAILED_INSTALL)))
    repository.configure(setup=place_in_root(("install",)))
    attempt.files.update_attempt(failure="the totals were wrong")

    await attempt.run("work", despite_base=True)

    assert "It failed: the totals were wrong." in attempt.prompts[0]


@pytest.mark.parametrize("is_set_up", [True, False])
def test_library_is_called_linked_only_after_a_whole_set_up(is_set_up):
    section = render_siblings_section([SiblingNote("core", "abc", package="core")], is_set_up=is_set_up)

    assert ("ecos has linked it" in section, "Your commands may lack it" in section) == (is_set_up, not is_set_up)


@pytest.mark.parametrize(
    ("runs", "job", "is_behind", "is_pushed"),
    [
        ({}, {}, False, False),
        ({}, {}, True, True),
        ({}, {"issue_to_revert": 3}, False, True),
        ({"tip": "+a -b", "base beside old": "+a +b"}, {}, False, True),
        ({"tip": "+a -b", "base beside old": "+a +b"}, {"commits_before_plan": ((2, "old"),)}, False, False),
    ],
)
async def test_repair_must_keep_what_passes_on_its_branch_or_before_its_plan(
    attempt, repository, monkeypatch, *, runs, job, is_behind, is_pushed
):
    monkeypatch.setattr(StartFinder, "remove_issue", returning("base"))
    repository.runs = {"work": "+a -b", "base": "+a -b"} | runs
    repository.add_library()
    attempt.workspace.begin_at("tip", is_behind=is_behind)

    await attempt.run("work", repair_number=1, **job)

    assert bool(attempt.workspace.pushes) is is_pushed


@pytest.mark.parametrize(
    ("turn", "job", "ending", "broke_off"),
    [
        ("secret", {}, "refused", False),
        ("-", {}, "no-change", False),
        ("work crashed", {}, "crashed", False),
        ("work crashed", {"is_last": True}, "pull-request", True),
        ("work limit", {"is_last": True}, "limit", False),
        ("work silent", {"is_last": True}, "silent", False),
        ("work quota", {"is_last": True}, "quota", False),
    ],
)
async def test_unfinished_work_is_pushed_only_by_the_last_attempt_and_with_a_warning(
    attempt, turn, job, ending, broke_off
):
    result = await attempt.run(turn, **job)

    assert (result.ending, attempt.ended.broke_off, bool(attempt.workspace.pushes)) == (ending, broke_off, broke_off)
    assert not broke_off or (attempt.announced.broke_off and result.delivered.proof.broke_off)


@pytest.mark.parametrize("first", ["crashed", "silent", "limit", "looped", "quota"])
@pytest.mark.parametrize("second", ["-", "- exited It was complete.", "more"])
async def test_work_is_not_called_broken_off_once_a_later_agent_has_finished(attempt, first, second):
    await attempt.run(f"work {first}")

    result = await attempt.run(second, token=11)

    assert (result.ending, attempt.ended.broke_off, result.delivered.proof.broke_off) == ("pull-request", False, False)


async def test_work_of_a_stopped_or_killed_runner_is_not_called_broken_off_once_an_agent_has_finished(attempt):
    attempt.files.save_attempt(SavedAttempt(9, "agent", before="base", error="the agent was interrupted"))
    attempt.workspace.record.commit = "work"
    result = await attempt.run("-")
    assert (result.ending, attempt.ended.broke_off) == ("pull-request", False)


async def test_runner_that_restarts_right_after_a_finished_agent_does_not_call_the_work_broken_off(attempt):
    await attempt.run("work crashed")
    attempt.workspace.collect_changes = Mock(side_effect=OSError("the runner ends here"))
    await attempt.run("-", token=11)
    del attempt.workspace.collect_changes

    result = await attempt.run(token=11)

    assert (result.ending, attempt.ended.broke_off) == ("pull-request", False)


@pytest.mark.parametrize(
    ("words", "output", "broke_off"),
    [
        ("", "Nothing is left to do.", False),
        ("", "Bad Gateway", True),
        ("API Error: 502", "API Error: 502", True),
        ("The API is complete.", "BEGIN SUMMARY\nThe API is complete.\nEND SUMMARY", False),
    ],
)
async def test_agent_that_exits_normally_in_an_outage_has_not_finished_the_work(attempt, words, output, broke_off):
    await attempt.run("work crashed")
    attempt.output = output
    assert (await attempt.run(f"- exited {words}", token=11)).delivered.proof.broke_off is broke_off


async def test_agent_whose_profile_is_blamed_has_not_finished_the_work(attempt, monkeypatch):
    await attempt.run("work crashed")
    with monkeypatch.context() as outage:
        outage.setattr(failure_judge, "run_probe", returning(FailureSignature("the agent has exited", ())))
        blamed = await attempt.run("- exited Sorry, nobody is at home.", token=11, is_last=True)
    attempt.output = "Bad Gateway"

    result = await attempt.run("-", token=12)

    assert (blamed.ending, result.delivered.proof.broke_off) == ("agent-failed", True)


@pytest.mark.parametrize("second", ["- crashed", "more crashed"])
async def test_work_is_called_broken_off_if_only_an_earlier_agent_has_finished(attempt, second):
    attempt.files.save_attempt(SavedAttempt(9, "agent", before="base"))  # It ended with a question.
    attempt.workspace.record.commit = "work"
    assert (await attempt.run(second, is_last=True)).delivered.proof.broke_off


async def test_merge_of_the_base_is_not_called_broken_off_after_an_agent_that_left_no_work(attempt):
    attempt.workspace.begin_at("tip", is_behind=True)
    await attempt.run("- crashed", repair_number=1, needs_repair=("checks-failed",))

    result = await attempt.run(token=11, repair_number=1, needs_repair=("conflicts",))

    assert (result.ending, attempt.ended.broke_off) == ("pull-request", False)


@pytest.mark.parametrize(("has_fallback", "ending"), [(False, "pull-request"), (True, "crashed")])
async def test_work_of_an_agent_that_keeps_crashing_waits_for_a_fallback(attempt, has_fallback, ending):
    await attempt.run("work crashed")

    assert (await attempt.run("- crashed", token=11, has_fallback=has_fallback)).ending == ending


async def test_restarted_runner_does_not_push_what_an_interrupted_agent_has_left(attempt):
    attempt.files.save_attempt(SavedAttempt(10, "judge", before="base", error="it crashed"))
    attempt.workspace.record.commit = "work"
    assert (await attempt.run()).ending == "crashed"


@pytest.mark.parametrize(("turn", "ending"), [("- crashed", "crashed"), ("-", "pull-request")])
async def test_work_for_an_older_text_of_the_issue_is_pushed_only_after_an_agent_has_finished(attempt, turn, ending):
    attempt.files.save_attempt(SavedAttempt(text_digest="older", unpushed_turn=0))
    attempt.workspace.record.commit = "work"
    assert (await attempt.run(turn)).ending == ending


@pytest.mark.parametrize(
    ("reasons", "is_behind", "turns", "ending", "pushes"),
    [
        (("conflicts",), True, (), "pull-request", ["merge"]),
        (("base-fixed",), True, (), "pull-request", ["merge"]),
        (("base-fixed",), False, ("work",), "pull-request", ["work"]),
        (("conflicts", "changes-requested"), True, ("work",), "pull-request", ["work"]),
        (("dependency-changed",), True, (), "pull-request", []),
        (("conflicts", "dependency-changed"), True, (), "pull-request", ["merge"]),
        (("changes-requested",), False, ("-",), "no-change", []),
        (("changes-requested",), True, ("-",), "pull-request", ["merge"]),
        (("changes-requested",), True, ("- crashed",), "crashed", []),
    ],
)
async def test_repair_needs_no_agent_if_a_merge_or_a_test_is_enough(
    attempt, *, reasons, is_behind, turns, ending, pushes
):
    attempt.workspace.begin_at("tip", is_behind=is_behind)

    result = await attempt.run(*turns, repair_number=1, needs_repair=reasons)

    assert (result.ending, attempt.workspace.pushes) == (ending, pushes)
    if pushes:
        # A merge for which the agent changed nothing does not answer a request.
        assert attempt.ended.broke_off == attempt.announced.broke_off == (turns == ("-",))
        assert result.delivered.proof.merged_onto == ("tip" if pushes == ["merge"] else "")


async def test_repair_with_a_conflict_or_a_failed_retest_goes_to_the_agent(attempt, repository):
    attempt.workspace.begin_at("tip", is_behind=True)
    repository.runs = {"merge": "+a -b"}
    await attempt.run("work", repair_number=1, needs_repair=("dependency-changed",))

    attempt.workspace.record.conflicts = {"a.py": None}
    await attempt.run("resolved", token=11, repair_number=2, needs_repair=("conflicts",))

    assert attempt.workspace.pushes == ["work", "resolved"]


async def test_revert_is_not_called_a_clean_merge(attempt, monkeypatch):
    monkeypatch.setattr(StartFinder, "remove_issue", returning("base"))
    attempt.workspace.begin_at("tip", is_behind=True)

    result = await attempt.run("-", repair_number=1, issue_to_revert=3, repairs_whole_pull=True)

    assert (result.delivered.proof.merged_onto, attempt.workspace.repairs_whole_pull) == ("", True)


@pytest.mark.parametrize(("pull", "turns", "ending"), [(None, ("-",), "no-change"), (2, (), "stopped")])
async def test_issue_does_not_join_a_plan_without_work_of_its_own_or_after_a_rejection(attempt, pull, turns, ending):
    attempt.workspace.begin_at("tip")
    joint = SharedBranchTarget(branch="ecos/plan", pull_request=pull)
    assert (await attempt.run(*turns, joint=joint)).ending == ending


@pytest.mark.parametrize(("commit", "turns"), [("tip", ()), ("lost", ("-",))])
async def test_earlier_push_keeps_its_warnings_and_needs_no_agent_only_if_it_has_arrived(attempt, commit, turns):
    attempt.workspace.begin_at("tip")
    review = ModelReview("judge")
    push = EarlierPush(commit=commit, broke_off=True, proof=CommitProof(WEAKENED, review=review, broke_off=True))

    proof = (await attempt.run(*turns, earlier_push=push)).delivered.proof

    warnings = (proof.broke_off, proof.earlier_tests == WEAKENED, proof.review == review)
    assert warnings == (commit == "tip",) * 3


@pytest.mark.parametrize(("proof", "broke_off"), [(CommitProof(), False), (None, True)])
async def test_earlier_push_that_answered_no_request_still_answers_none_and_broke_off_only_as_its_proof_says(
    attempt, proof, broke_off
):
    attempt.workspace.begin_at("tip")
    push = EarlierPush(commit="tip", broke_off=True, proof=proof)

    result = await attempt.run(repair_number=1, needs_repair=("changes-requested",), earlier_push=push)

    assert (attempt.ended.broke_off, result.delivered.proof.broke_off) == (True, broke_off)


async def test_commit_that_is_tested_again_keeps_its_warning_about_the_earlier_tests(attempt):
    attempt.workspace.begin_at("tip")
    result = await attempt.run("-", judged_commits=(JudgedCommit(1, "tip", CommitProof(WEAKENED)),))
    assert result.delivered.proof.earlier_tests == WEAKENED


async def test_bot_learns_before_and_after_the_push_all_that_the_tests_have_shown(attempt, repository):
    repository.runs = {"work": ["+a -b -c", "+a -b +c"], "base": "+a -b +c", "base on work": "-a -b +c"}

    await attempt.run("work")

    work, passed = attempt.ended.delivered, attempt.ended.passed
    assert (attempt.announced.pushing, attempt.announced.passed) == (work, passed)
    assert (passed.commit, passed.base, passed.has_old_failures) == ("built work", "base", True)
    assert (passed.has_wrapper, passed.commands_digest) == (False, "commands")
    assert work.proof.comparison == BaseComparison(("b",), 1, unsteady=("c",), failed_commands=("test",))
    assert work.proof.uncovered_folders == ("folder of built work",)
    assert (work.proof.earlier_tests.failed_tests, work.proof.earlier_tests.ignored_failures) == (("a",), ())


async def test_bot_learns_of_a_command_that_has_checked_nothing(attempt, repository):
    repository.runs = {"work": "-a", "base": "-a"}

    result = await attempt.run("work")

    assert result.passed.unchecked_commands == result.delivered.proof.comparison.unchecked_commands == ("test",)


async def test_result_of_an_attempt_has_no_secret(attempt):
    result = await attempt.run(f"work {TOKEN}")
    assert "***" in str(result)
    assert TOKEN not in str(result)


async def test_published_and_saved_reports_have_no_secret(attempt, repository):
    attempt.workspace.record.unpublished.note_undone([f"../core/{TOKEN}"], UnpublishedReason.OTHER_REPOSITORY)
    hidden = f"{TOKEN[:5]}\N{ZERO WIDTH SPACE}{TOKEN[5:]}"

    result = await attempt.run(f"work exited {hidden}", repair_number=1, title=TOKEN, issue_token="of-the-issue-7c41d")

    saved = locate_report(repository.parts.folder, ITEM, 1).read_text("utf-8")
    assert result.delivered.summary == "***"
    assert TOKEN not in saved
    assert "of-the-issue" not in saved
