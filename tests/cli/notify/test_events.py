"""Which events give a message, and what it says."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language
from bot.features.oversight.awareness.news.tracker import LASTING_AFTER
from bot.features.pulls.merging.request.arguments import RequestMerge
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.agent_tools import Ask
from bot.runner_api.run_listing import Set
from tests.cli.notify.harness import DASHBOARD, Phone
from tests.features.agents.runs.joint_harness import WEB, JointHarness
from tests.features.agents.runs.run_harness import PROFILE, WAZAA, RunHarness
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY
from tests.features.pulls.merging.merging_harness import start_waiting

pytestmark = pytest.mark.slow


def ask_question(harness):
    job = harness.job()
    harness.call(PROFILE, Ask(job.item, "Which currency?", job.token))
    harness.settle()
    return job.item


def test_only_a_question_asked_after_turning_on_gives_a_message():
    harness = RunHarness(2)
    ask_question(harness)
    phone = Phone(harness)

    item = ask_question(harness)

    (question,) = harness.list_own_comments(item)
    link = f"https://github.com/{item.replace('#', '/issues/')}#issuecomment-{question.id}"
    assert phone.read() == [f"ecos: {item}\nAn agent has a question.\n{link}"]
    assert phone.read(after=LASTING_AFTER) == []


def test_fault_gives_a_message_only_once_its_retry_has_failed_too():
    harness = RunHarness()
    phone = Phone(harness)
    harness.end(harness.job(), AgentAttemptEnding.SIGN_IN)
    assert phone.read() == []
    assert phone.read(after=LASTING_AFTER - 10_000) == []
    retry = harness.job()
    assert phone.read(after=20_000) == []

    harness.end(retry, AgentAttemptEnding.SIGN_IN)

    (message,) = phone.read()
    assert "A fault keeps the agent from working." in message


def test_finished_plan_gives_one_message_with_its_review_page():
    harness = JointHarness()
    harness.add(WEB, harness.issue)
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    phone = Phone(harness)
    harness.join(harness.job())
    harness.settle()
    assert phone.read() == []

    harness.join(harness.job())
    harness.settle()

    (message,) = phone.read() + phone.read(after=LASTING_AFTER)
    assert "The plan is ready for your review." in message
    (roll_up,) = (comment for comment in harness.list_own_comments(harness.plan) if "ecos:links" in comment.body)
    assert f"#issuecomment-{roll_up.id}\n" in message
    assert message.endswith(f"{DASHBOARD}/review/gerivdb/{harness.plan.replace('#', '/')}")


def test_plan_whose_runner_is_gone_is_not_called_finished():
    harness = JointHarness()
    harness.add(WEB, harness.issue)
    job = harness.job()
    phone = Phone(harness)
    harness.join(job)

    assert phone.read(after=10 * LASTING_AFTER) == []
    cause, review = phone.read(after=LASTING_AFTER)
    assert "No agent is there" in cause
    assert "A part of the plan" in review


@pytest.mark.parametrize(("has_more_work", "words"), [(True, "plan is ready"), (False, "needs no change")])
def test_issue_that_needs_no_change_gives_a_message_only_if_no_review_follows(has_more_work, words):
    harness = JointHarness()
    if has_more_work:
        harness.add(WEB, harness.issue)
    job = harness.job()
    phone = Phone(harness)
    harness.call(PROFILE, Ask(job.item, "Already done: it rounds.", job.token))
    harness.end(job, AgentAttemptEnding.ASKED)
    harness.settle()
    assert phone.read() == []

    if has_more_work:
        harness.join(harness.job())

    (message,) = phone.read(after=LASTING_AFTER)
    assert words in message


def test_own_pause_and_a_persons_pull_request_give_no_message():
    harness = RunHarness()
    phone = Phone(harness)

    harness.ask(Set(PROFILE, paused=True))
    harness.act(acts.OpenPull("anna", WAZAA, "By hand", ""))
    harness.settle()

    assert phone.read() + phone.read(after=LASTING_AFTER) == []


@pytest.mark.parametrize(
    ("checks", "language", "words"),
    [("success", Language.ENGLISH, "everything is merged"), ("failure", Language.FRENCH, "La fusion s'est arrêtée")],
)
def test_ended_merge_of_three_pull_requests_gives_one_message(checks, language, words):
    desk = start_waiting(policy=replace(MERGE_ENABLED_POLICY, language=language))
    phone = Phone(desk)

    desk.end_status(state=checks)
    desk.settle()

    (message,) = phone.read() + phone.read(after=LASTING_AFTER)
    assert message.startswith(f"ecos: gerivdb/{desk.plan}\n")
    assert words in message


@pytest.mark.long
def test_cancelled_merge_gives_no_message():
    desk = start_waiting()
    phone = Phone(desk)

    desk.ask(RequestMerge(desk.plan, cancel=True))

    assert phone.read(after=LASTING_AFTER) == []


def test_finished_plan_gives_its_message_only_after_the_checks():
    harness = JointHarness()
    harness.act(acts.EndWorkflow("anna", WAZAA, "build", "success"))
    phone = Phone(harness)
    pull = harness.join(harness.job())
    harness.settle()
    assert phone.read() == []

    harness.act(acts.EndWorkflow("anna", WAZAA, "build", "success", harness.get_item_id(pull).number))
    harness.settle()

    (message,) = phone.read()
    assert "The plan is ready for your review." in message


def test_own_stop_of_a_half_finished_plan_gives_no_message():
    harness = JointHarness()
    harness.add(WEB, harness.issue)
    phone = Phone(harness)
    harness.join(harness.job())

    harness.run_terminal_command("stop", harness.plan)

    assert phone.read() + phone.read(after=LASTING_AFTER) == []
