"""A repair does not depend on the order in which ecos learns of pushes and reviews."""

from dataclasses import replace

import pytest

from bot.features.claims.tools.arguments import Claim, Done
from bot.lab.sandbox import acts
from bot.lab.sandbox.shapes.pull import branch_of
from bot.orchestrator.runtime.limits import Limits, PollingSettings
from bot.state.feature_tables.branches import BRANCHES
from bot.vocabulary import Instant, Permission
from tests.features.claims.harness import MINUTE
from tests.features.claims.repairs.shift import ISSUE, NUMBER, OPENING, PULL, WAZAA, Shift
from tests.features.claims.repairs.test_polled import PolledShift
from tests.replica.virtual import Course

PUSH = acts.Push("anna", WAZAA, NUMBER)
REVIEW = acts.Review("tom", WAZAA, NUMBER, "Rename it", verdict="changes_requested")
CHANGES = ["changes-requested"]


def backwards(shift: Shift, *steps: acts.Act, pause: int = 0) -> None:
    """The webhooks of the last step arrive first."""
    held = []
    for step in steps:
        shift.now = Instant(shift.now + pause)
        shift.act(step)
        held += shift.world.due_webhooks(shift.now)
    assert len(held) >= len(steps)
    for webhook in reversed(held):
        shift.receive(webhook)
        shift.wait(1000)
    shift.settle()


def polled() -> Shift:
    shift = PolledShift(course=Course(limits=Limits(polling=PollingSettings())))
    shift.deliver()
    return shift


@pytest.mark.parametrize("first", [OPENING, PUSH], ids=["opened", "pushed"])
def test_a_late_webhook_of_the_same_second_brings_no_old_commit_back(first: acts.Act) -> None:
    shift = Shift()
    if first is PUSH:
        shift.do(OPENING)
    backwards(shift, first, PUSH)
    pull = shift.id(PULL)
    assert shift.state.heads[pull] == branch_of(shift.world.store.issues[pull]).head


@pytest.mark.long
def test_a_late_opening_brings_no_old_base_back() -> None:
    shift = Shift()
    shift.do(replace(OPENING, number=NUMBER - 1, head="side"))
    backwards(shift, OPENING, acts.EditIssue("anna", WAZAA, NUMBER, base="side"))
    assert BRANCHES.of(shift.state)[shift.id(PULL)].base


@pytest.mark.long
def test_a_push_answers_a_review_whose_webhook_is_late() -> None:
    shift = Shift()
    shift.deliver()
    backwards(shift, REVIEW, PUSH, pause=5000)
    assert shift.repairs() == []


@pytest.mark.parametrize(
    ("pause", "needs"), [(0, CHANGES), pytest.param(2000, [], marks=pytest.mark.long)]
)
def test_polling_takes_no_push_of_the_same_second_for_an_answer(
    pause: int, needs: list[str]
) -> None:
    shift = polled()
    shift.act(REVIEW)
    shift.now = Instant(shift.now + pause)
    shift.do(PUSH)
    assert shift.repairs() == needs


@pytest.mark.long
def test_a_review_outlasts_the_push_of_an_earlier_repair_that_is_found_late() -> None:
    shift = polled()
    shift.fail()
    token = shift.next()["token"]
    shift.do(REVIEW)
    shift.act(PUSH)
    assert shift.call("ada", Done(ISSUE, token))["ok"]
    assert shift.repairs() == CHANGES
    shift.wait(2 * 60 * MINUTE)  # the repair is not done, and its claim expires
    assert shift.repairs("bob") == CHANGES


@pytest.mark.long
def test_a_repair_that_begins_before_the_reviewed_commit_is_known_stands() -> None:
    shift = Shift()
    shift.deliver()
    shift.act(PUSH)
    held = shift.world.due_webhooks(shift.now)
    shift.wait(MINUTE)
    shift.do(REVIEW)
    assert shift.repairs() == CHANGES
    for webhook in held:
        shift.receive(webhook)
    shift.wait(2 * 60 * MINUTE)
    assert shift.repairs("bob") == CHANGES


@pytest.mark.long
def test_a_review_counts_though_it_arrives_before_the_opening() -> None:
    shift = Shift()
    shift.do(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
    token = shift.call("ada", Claim(ISSUE))["token"]
    backwards(shift, OPENING, REVIEW)
    assert shift.call("ada", Done(ISSUE, token, pull_request=PULL))["ok"]
    shift.settle()
    assert shift.repairs() == CHANGES
