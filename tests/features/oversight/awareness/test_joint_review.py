"""The pull requests of a joint run wait for a review only when no further issue can join without a person."""

import pytest

from bot.cli.client.ledger import LedgerView
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.needs import NeedKind, list_needs
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.agent_tools import Ask
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.oversight.awareness.needs_harness import find_turn, read_needs

pytestmark = pytest.mark.slow


def list_reviews(harness, *, has_runner=True):
    """List the pull requests that wait for a review, alone or with their plan."""
    harness.settle()
    if has_runner:
        harness.connect_runner()
    reviews = (entry for entry in read_needs(harness) if entry.rule is NeedKind.REVIEW)
    return [pull for entry in reviews for pull in entry.pulls or [entry.item]]


def test_review_is_asked_for_only_after_the_last_issue_has_joined():
    harness = JointHarness()
    harness.add(WEB, harness.issue)
    unrelated = set(list_reviews(harness))

    first = harness.join(harness.job())
    assert set(list_reviews(harness)) == unrelated, "the second issue can begin"
    job = harness.job()
    assert set(list_reviews(harness)) == unrelated, "the second issue is running"
    assert find_turn(harness, harness.issue).cause == "joined"
    second = harness.join(job)

    assert set(list_reviews(harness)) - unrelated == {harness.get_item_id(first), harness.get_item_id(second)}


def test_review_is_not_asked_for_before_the_runner_has_reported_its_pull_request():
    harness = JointHarness()
    harness.add(API, harness.issue)
    harness.settle()

    pull = harness.join(harness.job(), reports=False)

    assert harness.get_item_id(pull) not in list_reviews(harness)


def test_review_is_not_asked_for_before_a_question_of_the_run_is_answered_and_acted_on():
    harness = JointHarness()
    second = harness.add(WEB, harness.issue)
    harness.settle()
    pull = harness.get_item_id(harness.join(harness.job()))
    harness.settle()
    job = harness.job()
    harness.call(PROFILE, Ask(second, "Grams or kilograms?", job.token))
    harness.end(job, AgentAttemptEnding.NO_CHANGE)
    harness.wait(20 * MINUTE)
    assert pull not in list_reviews(harness)

    harness.comment_and_settle("anna", second, "Kilograms.")
    assert pull not in list_reviews(harness), "a runner is about to go on"

    assert pull in list_reviews(harness, has_runner=False), "no runner went on"


def test_review_is_asked_for_if_the_remaining_issues_wait_for_a_person():
    harness = JointHarness()
    second = harness.add(API, harness.issue)
    harness.add(WEB, second)
    harness.settle()
    pull = harness.get_item_id(harness.join(harness.job()))
    assert pull not in list_reviews(harness)

    harness.act_and_settle(acts.Assign, "anna", second, "anna")

    assert pull in list_reviews(harness)


def test_review_is_asked_for_if_no_runner_begins_the_remaining_issue():
    harness = JointHarness()
    harness.add(WEB, harness.issue)
    harness.settle()
    pull = harness.get_item_id(harness.join(harness.job()))
    assert pull not in list_reviews(harness)

    assert pull in list_reviews(harness, has_runner=False)


def test_reader_of_the_ledger_asks_for_the_review_although_no_later_entry_is_written():
    harness = JointHarness()
    harness.add(WEB, harness.issue)
    harness.settle()
    pull = harness.get_item_id(harness.join(harness.job()))
    harness.settle()

    def list_needed_items():
        audience = LedgerView(harness.history, harness.state).build_audience()
        return [pull for entry in list_needs(audience, NO_LIVE_FACTS) for pull in entry.pulls]

    assert pull in list_needed_items(), "the runner may have stopped long ago"
    harness.job()
    assert pull not in list_needed_items(), "the second issue is running"


def test_sub_plan_whose_parts_have_all_joined_does_not_delay_the_review():
    harness = JointHarness()
    sub_plan = harness.add(WEB)
    harness.create_issue("anna", WEB, "A part of a part", f"Part of gerivdb/{sub_plan}")
    harness.settle()

    pulls = {harness.get_item_id(harness.join(harness.job())) for _ in range(2)}

    assert pulls <= set(list_reviews(harness))
