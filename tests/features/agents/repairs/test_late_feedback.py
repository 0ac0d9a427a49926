"""A remark during an attempt keeps its work from being published, reaches the next agent, and uses no attempt."""

import re

import pytest

from bot.features.agents.tools import comment_handover
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.runner_api.run_listing import Set
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.repair_causes import list_repair_causes
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.runs.joint_harness import API, get_short_item_name
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.pulls.merging.talk_harness import TalkHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

WORDS = "Weigh in kilograms."


def finish_work(harness, job, seconds=1):
    """Return the bot's answer to the heartbeat with which the runner asks whether it may publish."""
    return harness.ask(runs.Beat(PROFILE, job.token, seconds, text_digest=job.text_digest))


def start_repair(harness):
    harness.do_issue()
    harness.comment_and_settle("anna", harness.pulls[API], "/ecos repair Round it.")
    return harness.start_agent()[0]


def make_remark(harness, way, job):
    if way == "comment":
        harness.comment_and_settle("anna", harness.issue, WORDS)
    elif way == "command":
        harness.comment_and_settle("anna", harness.issue, f"/ecos repair {WORDS}")
    elif way == "command elsewhere":
        harness.comment_and_settle("anna", harness.plan, f"/ecos repair {job.item} {WORDS}")
    elif way == "dashboard":
        visitor = Visitor(harness, "anna")
        page = visitor.html(f"/issues/{job.item.replace('#', '/')}")
        visitor.post("/actions/changes", **parse_form_fields(page, "/actions/changes"), text=WORDS)
    elif way == "wish for the plan":
        harness.comment_and_settle("anna", harness.plan, f"/ecos repair {WORDS}")
    elif way == "comment on the pull request":
        harness.comment_and_settle("anna", harness.pulls[API], WORDS)
    else:
        pull = parse_issue_name(harness.pulls[API])
        harness.act(acts.Review("tom", pull.repo, pull.number, WORDS, at_line=True))


WAYS = ("comment", "command", "command elsewhere", "dashboard", "wish for the plan")


@pytest.mark.parametrize(
    ("is_repair", "way"),
    [
        *((False, way) for way in WAYS),
        *((True, way) for way in (*WAYS, "comment on the pull request", "line comment")),
    ],
)
def test_remark_stops_the_finished_work_and_one_more_agent_answers_it(is_repair, way):
    harness = TalkHarness()
    job = start_repair(harness) if is_repair else harness.start_agent()[0]
    issue = harness.get_item_id(get_short_item_name(job))
    used = AGENT_RUNS.of(harness.state)[issue].used
    assert finish_work(harness, job).stop is None

    make_remark(harness, way, job)

    assert harness.beat(job).stop is None  # The agent may finish.
    answer = finish_work(harness, job)
    assert (answer.stop, answer.has_late_remark) == (AgentAttemptEnding.STOPPED, True)
    harness.end(job, answer.stop)
    after = AGENT_RUNS.of(harness.state)[issue].used
    assert (after.attempts, after.repairs) == (used.attempts, used.repairs)

    job, prompt = harness.start_agent()
    assert WORDS in prompt
    assert ("Round it." in prompt) == is_repair
    assert finish_work(harness, job).stop is None
    pull = harness.join(job)
    assert harness.list_unanswered() == []
    assert list_repair_causes(harness.get_item_id(pull), harness.state) == []


@pytest.mark.parametrize("is_repair", [False, True])
def test_person_is_told_what_happens_to_a_remark_during_an_attempt(is_repair):
    harness = TalkHarness()
    job = start_repair(harness) if is_repair else harness.start_agent()[0]

    make_remark(harness, "command", job)

    assert "count as one" in harness.list_reply_texts(harness.issue)[-1]


def end_for_remark(harness, job):
    harness.end(job, finish_work(harness, job).stop)


@pytest.mark.parametrize("way", ["dashboard", "command elsewhere"])
def test_remark_during_the_first_attempt_is_shown_on_the_issue_and_on_the_review(way):
    harness = TalkHarness()
    job, _ = harness.start_agent()
    issue_path = f"/issues/{job.item.replace('#', '/')}"
    visitor = Visitor(harness, "anna")

    make_remark(harness, way, job)
    assert WORDS in visitor.html(issue_path)
    end_for_remark(harness, job)
    harness.do_issue()

    pull_path = f"/review/gerivdb/{harness.pulls[API].replace('#', '/')}"
    for path in (issue_path, harness.review_path, pull_path, issue_path.replace("/issues/", "/review/")):
        assert visitor.html(path).count(WORDS) == 1, path


@pytest.mark.parametrize("is_repair", [False, True])
def test_attempt_that_a_remark_has_overtaken_is_not_listed_as_stopped(is_repair):
    harness = TalkHarness()
    job = start_repair(harness) if is_repair else harness.start_agent()[0]
    make_remark(harness, "command", job)
    end_for_remark(harness, job)
    job, _ = harness.start_agent()
    harness.end(job, AgentAttemptEnding.STOPPED)
    harness.start_agent()

    page = Visitor(harness, "anna").html(f"/issues/{job.item.replace('#', '/')}")

    assert page.count("continued by the next attempt, with new feedback") == 1


def test_prompt_has_remarks_of_all_origins_in_their_order_in_time():
    harness = TalkHarness()
    job, _ = harness.start_agent()
    for thread, text in [
        (harness.plan, f"/ecos repair {job.item} Remark 1."),
        (harness.issue, "Remark 2."),
        (harness.plan, f"/ecos repair {job.item} Remark 3."),
    ]:
        harness.comment_and_settle("anna", thread, text)
        harness.wait(5_000)
    end_for_remark(harness, job)

    assert re.findall(r"Remark (\d)", harness.start_agent()[1]) == ["1", "2", "3"]


@pytest.mark.guard
@pytest.mark.parametrize(
    ("login", "text"), [("stranger", WORDS), ("stranger", f"/ecos repair {WORDS}"), ("anna", "Thanks!")]
)
def test_words_without_rights_and_plain_thanks_stop_no_work(login, text):
    harness = TalkHarness()
    job, _ = harness.start_agent()

    harness.comment_and_settle(login, harness.issue, text)

    assert finish_work(harness, job).stop is None


@pytest.mark.guard
def test_comment_that_was_too_long_for_the_prompt_does_not_stop_each_attempt(monkeypatch):
    monkeypatch.setattr(comment_handover, "MAX_UNANSWERED_CHARS", 0)
    harness = TalkHarness()
    harness.comment("anna", harness.issue, f"{'Long. ' * 2_000}{WORDS}")

    job, prompt = harness.start_agent()

    assert WORDS not in prompt
    assert finish_work(harness, job).stop is None


def test_remark_that_comes_during_the_push_becomes_a_repair():
    harness = TalkHarness()
    job, _ = harness.start_agent()

    make_remark(harness, "command elsewhere", job)
    harness.join(job)

    job, prompt = harness.start_agent()
    assert job.needs_repair == ("repair-requested",)
    assert WORDS in prompt


def test_remark_on_an_issue_that_waits_for_an_answer_starts_its_agent():
    harness = TalkHarness()
    job, _ = harness.start_agent()
    harness.comment_and_settle("anna", harness.issue, "/ecos repair")
    assert "has no pull request yet" in harness.list_reply_texts(harness.issue)[-1]
    harness.end(job, AgentAttemptEnding.WORKFLOW_FILES)

    make_remark(harness, "command elsewhere", job)

    assert WORDS in harness.start_agent()[1]


def test_repair_that_only_waits_for_its_push_does_not_settle_a_later_remark():
    harness = TalkHarness()
    job = start_repair(harness)
    harness.end(job, AgentAttemptEnding.PUSH_FAILED)
    make_remark(harness, "command", job)
    harness.ask(Set(PROFILE, paused=False))  # That ends the wait after the fault.

    assert finish_work(harness, harness.job(), seconds=0).has_late_remark
