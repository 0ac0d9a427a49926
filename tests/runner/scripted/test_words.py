"""What becomes of the words of an agent that has changed nothing."""

from unittest.mock import AsyncMock

import pytest

from bot.runner.blame import failure_judge
from bot.runner.blame.agent_errors import FailureSignature, may_be_outage
from bot.runner.folder import SavedAttempt
from bot.runner.github.pulls import PullTexts
from bot.runner.publishing.names import mark_own_title
from bot.runner_api.agent_tools import Ask
from bot.runner_api.runs import SharedBranchTarget
from tests.runner.scripted.repository import TOKEN, returning

pytestmark = pytest.mark.anyio

REMARK = {"repair_number": 1, "needs_repair": ("repair-requested",)}
FAILED_CHECK = REMARK | {"needs_repair": ("checks-failed",)}


@pytest.fixture(autouse=True)
def accept_questions(attempt):
    attempt.answers[Ask] = {"ok": True}


def list_questions(attempt):
    return [request.question.partition("\n")[0] for request in attempt.requests if isinstance(request, Ask)]


@pytest.mark.parametrize(
    "words",
    ["It keeps the order.", "Already done: it does.", "QUESTION: Which list?", "KeyError: a set would raise it."],
)
async def test_words_for_a_remark_are_a_reply_whatever_their_first_word_is(attempt, words):
    attempt.workspace.begin_at("tip")

    await attempt.run(f"- exited {words} {TOKEN}", **REMARK)

    assert (attempt.ended.ending, attempt.ended.reply) == ("replied", f"{words} ***")
    assert (list_questions(attempt), attempt.workspace.pushes) == ([], [])


@pytest.mark.parametrize(
    ("turn", "job", "ending"),
    [
        ("work exited Changed it.", REMARK, "pull-request"),
        ("secret exited Changed it.", REMARK, "refused"),
        ("- crashed It keeps", REMARK, "crashed"),
        ("- looped It keeps", REMARK, "looped"),
        ("-", REMARK, "no-change"),
        ("- exited It is right.", FAILED_CHECK, "no-change"),
    ],
)
async def test_no_other_ending_has_a_reply_not_even_the_earlier_one(attempt, turn, job, ending):
    attempt.workspace.begin_at("tip")
    attempt.files.save_attempt(SavedAttempt(9, "push", reply="Earlier."))

    await attempt.run(turn, **job)

    assert (attempt.ended.ending, attempt.ended.reply) == (ending, "")


async def test_reply_comes_with_the_merge_of_a_newer_base_and_settles_the_remark(attempt):
    attempt.workspace.begin_at("tip", is_behind=True)

    await attempt.run("- exited It has main now.", **REMARK)

    ended = attempt.ended
    assert (ended.reply, ended.delivered.summary, ended.broke_off) == ("It has main now.", "", False)
    assert attempt.workspace.pushes == ["merge"]


async def test_restarted_runner_delivers_the_reply_without_an_agent(attempt):
    attempt.workspace.begin_at("tip")
    await attempt.run("- exited It keeps the order.", **REMARK)

    await attempt.run(**REMARK)

    assert (attempt.ended.ending, attempt.ended.reply) == ("replied", "It keeps the order.")


async def test_outage_that_is_told_as_an_answer_is_the_fault_of_the_profile(attempt, monkeypatch):
    monkeypatch.setattr(failure_judge, "run_probe", returning(FailureSignature("the agent has exited", ())))
    attempt.workspace.begin_at("tip")

    await attempt.run("- exited Sorry, nobody is at home.", **REMARK)

    assert (attempt.ended.ending, attempt.ended.reply) == ("agent-failed", "")


@pytest.mark.parametrize(("words", "ending"), [("It keeps the order.", "replied"), ("502 Bad Gateway", "asked")])
async def test_error_of_a_gateway_that_is_back_for_the_probe_settles_no_remark(attempt, words, ending):
    attempt.workspace.begin_at("tip")

    first = await attempt.run("- exited API Error: Connection refused", **REMARK)
    second = await attempt.run(f"- exited {words}", token=11, **REMARK)

    assert (first.ending, first.reply, second.ending) == ("no-change", "", ending)


@pytest.mark.parametrize(
    ("words", "is_doubted"),
    [
        ("Ran into this error: Request failed.", True),
        ("litellm.APIError: no route", True),
        ("HTTP 502 Bad Gateway", True),
        ("Erreur : service indisponible", True),
        ("It keeps the order.", False),
        ("The error is raised on purpose: a gateway answers 502 then.", False),
    ],
)
def test_reply_in_the_asked_form_costs_a_probe_only_if_it_begins_like_an_error(words, is_doubted):
    assert may_be_outage(words, is_in_asked_form=True) is is_doubted


@pytest.mark.parametrize(
    ("turns", "job", "endings"),
    [
        (["-", "-"], {}, ["no-change", "asked"]),
        (["-"], {"is_last": True}, ["asked"]),
        (["-", "-"], FAILED_CHECK, ["no-change", "asked"]),
        (["-", "red", "-", "-"], {}, ["no-change", "tests-failed", "tests-failed", "asked"]),
    ],
)
async def test_second_attempt_without_a_needed_change_asks_in_the_words_of_the_agent(attempt, turns, job, endings):
    attempt.repository.runs = {"red": "+a -b"}

    results = [
        await attempt.run(f"{work} exited Words {number}.", token=10 + number, **job)
        for number, work in enumerate(turns, 1)
    ]

    assert [result.ending for result in results] == endings
    assert list_questions(attempt) == [f"Words {len(turns)}."]


async def test_words_of_the_first_attempt_are_the_question_if_the_second_has_none(attempt):
    await attempt.run("- exited The key is missing. " + TOKEN)
    saved_words = attempt.files.read_saved_attempt().last_words
    await attempt.run("-", token=11)

    assert list_questions(attempt) == ["The key is missing. ***"]
    assert TOKEN not in saved_words


async def test_question_says_that_the_tests_fail_although_the_agent_calls_them_right(attempt):
    attempt.repository.runs = {"red": "+a -b"}
    await attempt.run("red")

    await attempt.run("- exited All is well.", token=11, is_last=True)

    (asked,) = (request for request in attempt.requests if isinstance(request, Ask))
    assert "the tests still fail" in asked.question


async def test_next_agent_learns_that_no_answer_to_the_remark_was_found(attempt):
    attempt.workspace.begin_at("tip")

    await attempt.run("-", **REMARK)

    assert "no answer was in the summary's file" in attempt.files.read_saved_attempt().failure


async def test_summary_of_work_that_fails_is_in_the_log(attempt):
    attempt.repository.runs = {"red": "+a -b"}

    await attempt.run(f"red exited I doubt the rounding. {TOKEN}")

    assert "I doubt the rounding. ***" in attempt.files.log.read_text("utf-8")


@pytest.mark.parametrize(("shown", "written"), [("feat: add has", ["feat: add has and remove"]), ("By a person", [])])
async def test_issue_that_joins_later_renames_the_pull_request_unless_a_person_has(attempt, shown, written):
    pulls = attempt.repository.parts.pulls
    pulls.was_closed_unmerged = returning(value=False)
    pulls.read_texts = returning(PullTexts(title=shown, body=mark_own_title("", "feat: add has")))
    pulls.write_description = AsyncMock()
    joint = SharedBranchTarget(branch="ecos/plan", pull_request=2)

    await attempt.run("work exited PULL REQUEST TITLE: feat: add has and remove", joint=joint)

    assert [call.kwargs["title"] for call in pulls.write_description.call_args_list] == written


async def test_stash_that_the_last_attempt_has_listed_costs_the_next_remark_no_start(attempt):
    attempt.workspace.begin_at("tip")
    attempt.workspace.take_return_of_shelved_work = AsyncMock(side_effect=[True, False])

    first = await attempt.run("- exited It is right.", is_last=True, **REMARK)
    second = await attempt.run("- exited It still is.", token=11, **REMARK)

    assert (first.ending, second.ending) == ("replied", "replied")


@pytest.mark.parametrize("had_conflicts", [False, True])
async def test_repair_that_leaves_nothing_to_merge_asks_at_once(attempt, had_conflicts):
    workspace = attempt.workspace
    workspace.begin_at("tip")
    workspace.record.had_conflicts = had_conflicts
    workspace.discard_work = AsyncMock()

    result = await attempt.run("base exited Put it back.", **FAILED_CHECK)

    assert (result.ending, workspace.pushes) == ("asked", [])
    assert ["would undo all" in question for question in list_questions(attempt)] == [True]
    assert workspace.discard_work.called is not had_conflicts
