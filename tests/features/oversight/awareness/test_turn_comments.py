"""The comments that tell a person on GitHub that it is their turn."""

from copy import replace

import pytest

from bot.basics.vocabulary import HOUR, Language, RepoName, Visibility
from bot.features.agents.runs.turn import Turn, TurnCause
from bot.features.agents.runs.turns.texts import render_turn
from bot.features.oversight.awareness.news.facts import TOLD_TURNS
from bot.features.oversight.awareness.news.tracker import FAULT_MEMORY, LASTING_AFTER
from bot.features.oversight.awareness.news.worker import MAX_WAIT_FOR_ROLL_UP
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule, WebhookRates
from bot.orchestrator.say.mention import find_login_to_mention
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.agent_tools import Ask
from bot.runner_api.run_listing import Set
from tests.dashboard.night_harness import NightHarness, Work
from tests.features.agents.runs.joint_harness import WEB, JointHarness
from tests.features.agents.runs.run_harness import POLICY, PROFILE, WAZAA, RunHarness
from tests.features.agents.split.split_harness import HERE, start_with_split_proposal
from tests.features.oversight.awareness.needs_harness import view

pytestmark = pytest.mark.slow


def read_mentions(harness, where=None):
    return [text for text in harness.list_reply_texts(where or harness.plan) if "@" in text]


def test_approver_is_mentioned_for_the_plan_and_its_issues():
    harness = start_with_split_proposal()
    plan = harness.get_item_id(HERE)
    assert find_login_to_mention(plan, harness.state) is None

    harness.tell("/ecos approve")

    issue, *_ = view(harness).work.find_child_work_items(plan)
    assert {find_login_to_mention(item, harness.state) for item in (plan, issue)} == {"anna"}


@pytest.mark.parametrize(("visibility", "login"), [(Visibility.PUBLIC, "gerivdb"), (Visibility.PRIVATE, "anna")])
def test_question_on_the_operators_work_has_the_only_mention(visibility, login):
    harness = RunHarness()
    harness.act(acts.ChangeVisibility("anna", WAZAA, visibility))
    harness.settle()
    job = harness.job()

    harness.call(PROFILE, Ask(job.item, "Which currency?", job.token))
    harness.end(job, AgentAttemptEnding.ASKED)
    harness.wait(HOUR)

    (question,) = harness.list_own_comments(harness.issue)
    assert f"@{login}: " in question.body
    assert read_mentions(harness) == []


@pytest.mark.parametrize("moment", ["unseen", "undecided", "unposted"])
def test_finished_plan_gets_one_comment_whenever_the_leader_crashes(moment):
    harness = JointHarness(policy=replace(POLICY, merge=True))
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    pull = harness.join(harness.job())
    has_come = {
        "unseen": lambda: harness.get_item_id(pull) in harness.state.items,
        "undecided": lambda: any(cause.startswith("turns:") for cause in harness.state.waiting_causes),
        "unposted": lambda: any(row.causes for row in TOLD_TURNS.of(harness.state).values()),
    }[moment]
    deadline = harness.now + HOUR
    while not has_come():
        assert harness.step()
        assert harness.now < deadline

    for _ in range(2):
        harness.crash_and_restart()
        harness.wait(HOUR)

    (text,) = read_mentions(harness)
    assert text.startswith("@gerivdb **Your turn:** The work listed here is ready for your review.")
    assert "#issuecomment-" in text
    assert "`/ecos merge`" in text
    assert harness.list_own_comments(harness.issue) + harness.list_own_comments(pull) == []


def test_call_to_the_review_waits_a_while_for_the_webhook_of_the_last_push(monkeypatch):
    harness = NightHarness([Work("Count the carp"), Work("Chart the counts")])
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    harness.do_next_issue()
    harness.world.faults = FaultSchedule(webhooks=WebhookRates(delayed=1.0, longest_delay=100 * HOUR))
    monkeypatch.setattr(harness, "settle", lambda: None)

    harness.do_next_issue()

    harness.wait(MAX_WAIT_FOR_ROLL_UP - 10_000)
    assert read_mentions(harness) == []
    harness.wait(MAX_WAIT_FOR_ROLL_UP)
    assert len(read_mentions(harness)) == 1


def test_missing_runner_is_told_once_it_lasts_and_again_after_it_was_back():
    harness = JointHarness()
    harness.end(harness.job(), AgentAttemptEnding.STOPPED)
    harness.wait(LASTING_AFTER)
    assert read_mentions(harness) == []
    harness.wait(HOUR)
    (text,) = read_mentions(harness)
    assert "whoever runs ecos" in text

    job = harness.job()
    harness.wait(2 * FAULT_MEMORY)
    harness.end(job, AgentAttemptEnding.STOPPED)
    harness.crash_and_restart()
    harness.wait(HOUR)

    assert len(read_mentions(harness)) == 2


def test_restored_backup_tells_only_of_new_turns():
    harness = JointHarness()
    harness.settle()
    harness.course = replace(harness.course, copied_upto=harness.state.applied_index)
    for _ in range(2):
        harness.crash_and_restart()
        harness.wait(HOUR)
    assert read_mentions(harness) == []

    harness.join(harness.job())
    harness.wait(HOUR)

    (text,) = read_mentions(harness)
    assert "ready for your review" in text


@pytest.mark.parametrize("reason", ["token", "not-adopted", "muted", "paused"])
def test_turn_gets_no_comment(reason):
    policy = replace(POLICY, adopted=()) if reason == "not-adopted" else POLICY
    harness = JointHarness(polls=reason == "token", policy=policy)
    if reason == "muted":
        harness.comment_and_settle("anna", harness.plan, "/ecos mute")
    if reason == "paused":
        harness.end(harness.job(), AgentAttemptEnding.STOPPED)
        harness.ask(Set(PROFILE, paused=True))

    harness.wait(3 * LASTING_AFTER)

    assert [text for text in harness.list_reply_texts(harness.plan) if "Your turn" in text] == []


@pytest.mark.guard
def test_turn_at_a_private_issue_of_a_public_plan_is_told_in_that_issue():
    harness = JointHarness()
    private = harness.add(WEB)
    harness.act(acts.ChangeVisibility("anna", RepoName("gerivdb", WEB), Visibility.PRIVATE))

    harness.wait(3 * LASTING_AFTER)

    (public_text,) = read_mentions(harness)
    assert WEB not in public_text
    assert len(read_mentions(harness, private)) == 1


def test_turn_in_a_thread_names_a_terminal_only_for_the_operator():
    harness = RunHarness()
    issue = harness.get_item_id(harness.issue)
    audience = replace(view(harness), where=harness.state.repositories[issue.repo].snapshot)
    for language, operator in ((Language.ENGLISH, "whoever runs ecos"), (Language.FRENCH, "qui fait tourner ecos")):
        for cause in TurnCause:
            text = render_turn(Turn(issue, cause, profile=PROFILE), audience, language)
            assert "`ecos " not in text or operator in text


def test_very_first_start_of_an_old_issue_tells_that_no_runner_is_there():
    harness = RunHarness()
    harness.wait(HOUR)
    harness.crash_and_restart()
    harness.settle()

    harness.comment_and_settle("anna", harness.issue, "/ecos run")
    harness.wait(3 * LASTING_AFTER)

    (text,) = read_mentions(harness) + read_mentions(harness, harness.issue)
    assert "no runner" in text
