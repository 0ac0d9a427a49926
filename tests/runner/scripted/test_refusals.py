"""What follows when an agent is refused a permission: who is told, and whether another attempt is paid for."""

import pytest

from bot.basics.vocabulary import Language
from bot.findings.finding import decide_verdict
from bot.findings.judged_commit import JudgedCommit
from bot.findings.of_commits import get_refused_calls, list_commit_findings
from bot.findings.wording import word_finding
from bot.record.proof import CommitProof
from bot.runner_api.agent_tools import Ask
from tests.runner.scripted.repository import TOKEN

pytestmark = pytest.mark.anyio

CALL = "Write ./.pre-commit-config.yaml"
CAUSE = f"The agent was refused a permission: `{CALL}`."
REMARK = {"repair_number": 1, "needs_repair": ("repair-requested",)}
REFUSED_COMMIT = JudgedCommit(1, "tip", CommitProof(refused_calls=(CALL,)))


@pytest.fixture(autouse=True)
def refuse_call(attempt):
    attempt.answers[Ask] = {"ok": True}
    attempt.refused_calls = (CALL,)
    attempt.repository.runs = {"red": "+a -b", "redder": "+a -b"}


def list_questions(attempt):
    return [request.question for request in attempt.requests if isinstance(request, Ask)]


@pytest.mark.parametrize(
    ("turns", "job", "endings"),
    [
        (["-"], {}, ["asked"]),
        (["- exited It is protected."], {}, ["asked"]),
        (["- exited QUESTION: May I?"], {}, ["asked"]),
        (["red", "redder"], {}, ["tests-failed", "asked"]),
        (["red"], {"is_last": True}, ["asked"]),
        (["- looped", "- looped"], {}, ["looped", "asked"]),
    ],
)
async def test_refusal_is_the_cause_in_a_question_before_more_attempts_are_paid_for(attempt, turns, job, endings):
    results = [await attempt.run(turn, token=10 + number, **job) for number, turn in enumerate(turns)]

    assert [result.ending for result in results] == endings
    (question,) = list_questions(attempt)
    assert question.startswith(CAUSE)
    assert ("The tests fail." in question) == ("red" in turns)
    assert all(CALL in prompt for prompt in attempt.prompts[1:])


async def test_question_names_all_calls_without_secrets_in_the_language_of_the_repository(attempt):
    attempt.refused_calls = (CALL, f"Bash echo {TOKEN}")

    await attempt.run("- exited Fichier protégé.", language="fr")

    (question,) = list_questions(attempt)
    assert question.startswith("Autorisation refusée")
    assert all(words in question for words in (CALL, "`Bash echo ***`", "Fichier protégé."))


@pytest.mark.parametrize(("language", "way_out"), [("en", "own settings"), ("fr", "réglages de l’agent")])
async def test_beginning_of_the_question_has_the_way_out_also_after_a_long_path(attempt, language, way_out):
    call = f"Write ./{'packages/' * 12}.vscode/settings.json"
    attempt.refused_calls = (call,)

    await attempt.run("-", language=language)

    (question,) = list_questions(attempt)
    assert all(words in question[:120] for words in ("Write ./", "settings.json", way_out))
    assert call in question


async def test_report_that_no_change_is_needed_keeps_its_first_words(attempt, monkeypatch):
    monkeypatch.setattr(type(attempt.workspace), "remove_set_up_files", attempt.workspace.begin_set_up)

    await attempt.run("- exited Already done: it is there.")

    assert list_questions(attempt)[0].startswith(f"Already done: it is there.\n\n{CAUSE}")


async def test_reply_to_a_remark_begins_with_the_refusal(attempt):
    attempt.workspace.begin_at("tip")

    await attempt.run("- exited I could not.", **REMARK)

    assert attempt.ended.reply.startswith(CAUSE)


async def test_fallback_gets_the_work_without_a_question_and_without_the_doubt(attempt):
    first = await attempt.run("-", has_fallback=True)
    attempt.refused_calls = ()
    second = await attempt.run("work", token=11, taken_over=("claude", "no-change"))

    assert (first.ending, list_questions(attempt)) == ("no-change", [])
    assert second.delivered.proof.refused_calls is None


@pytest.mark.parametrize(("first", "calls"), [("red", (CALL,)), ("-", None)])
async def test_published_work_names_an_earlier_refusal_unless_a_person_was_asked_about_it(attempt, first, calls):
    await attempt.run(first)
    attempt.refused_calls = ()

    assert (await attempt.run("work", token=11)).delivered.proof.refused_calls == calls


@pytest.mark.parametrize(
    ("reason", "refused_now", "remaining"),
    [
        ("repair-requested", (), ()),
        ("repair-requested", (CALL,), (CALL,)),
        ("checks-failed", (), (CALL,)),
        ("checks-failed", ("Bash ls /",), (CALL, "Bash ls /")),
    ],
)
async def test_only_a_repair_that_a_person_asked_for_lifts_the_doubt(attempt, reason, refused_now, remaining):
    attempt.workspace.begin_at("tip")
    attempt.refused_calls = refused_now

    result = await attempt.run("work", repair_number=1, needs_repair=(reason,), judged_commits=(REFUSED_COMMIT,))

    assert get_refused_calls([REFUSED_COMMIT, JudgedCommit(1, "work", result.delivered.proof)]) == remaining


def test_work_that_was_published_despite_a_refusal_is_worth_a_look():
    findings = list_commit_findings([REFUSED_COMMIT])

    worded = word_finding(findings[0], Language.ENGLISH)
    assert decide_verdict(findings) == "worth-a-look"
    assert worded.words == "The agent was refused a permission, so the work may be incomplete."
    assert worded.details[0].names == (CALL,)
    assert "`arguments`" in worded.details[1].words
