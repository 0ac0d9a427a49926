"""A repair does not depend on the order in which ecos learns of pushes and reviews."""

from copy import replace

import pytest

from bot.basics.vocabulary import Instant, Permission
from bot.lab.sandbox import acts
from bot.lab.sandbox.shapes.pull import branch_of
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.runner_api.agent_tools import Claim, Done
from bot.state.feature_tables.branches import BRANCHES
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.repairs.harness import PolledShift
from tests.features.agents.repairs.repair_harness import ISSUE, NUMBER, OPEN_PULL_ACT, PULL, WAZAA, RepairHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

PUSH = acts.Push("anna", WAZAA, NUMBER)
REVIEW = acts.Review("tom", WAZAA, NUMBER, "Rename it", verdict="changes_requested")
CHANGES = ["changes-requested"]


def act_with_reversed_webhooks(shift: RepairHarness, *steps: acts.Act, pause: int = 0) -> None:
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


def build_polling_harness() -> RepairHarness:
    shift = PolledShift(course=SimulationSettings(limits=ReplicaLimits(polling=PollingSettings())))
    shift.deliver()
    return shift


@pytest.mark.parametrize("first", [OPEN_PULL_ACT, PUSH], ids=["opened", "pushed"])
def test_late_webhook_from_the_same_second_does_not_restore_an_old_head_commit(first: acts.Act) -> None:
    shift = RepairHarness()
    if first is PUSH:
        shift.do(OPEN_PULL_ACT)
    act_with_reversed_webhooks(shift, first, PUSH)
    pull = shift.get_item_id(PULL)
    assert shift.state.head_commits[pull] == branch_of(shift.world.store.issues[pull]).head


@pytest.mark.long
def test_late_opened_webhook_does_not_restore_the_old_base_branch() -> None:
    shift = RepairHarness()
    shift.do(replace(OPEN_PULL_ACT, number=NUMBER - 1, head="side"))
    act_with_reversed_webhooks(shift, OPEN_PULL_ACT, acts.EditIssue("anna", WAZAA, NUMBER, base="side"))
    assert BRANCHES.of(shift.state)[shift.get_item_id(PULL)].base


@pytest.mark.long
def test_push_resolves_an_earlier_change_request_whose_webhook_arrives_late() -> None:
    shift = RepairHarness()
    shift.deliver()
    act_with_reversed_webhooks(shift, REVIEW, PUSH, pause=5000)
    assert shift.repairs() == []


@pytest.mark.parametrize(("pause", "needs"), [(0, CHANGES), pytest.param(2000, [], marks=pytest.mark.long)])
def test_polled_push_from_the_same_second_as_a_review_does_not_resolve_the_review(pause: int, needs: list[str]) -> None:
    shift = build_polling_harness()
    shift.act(REVIEW)
    shift.now = Instant(shift.now + pause)
    shift.do(PUSH)
    assert shift.repairs() == needs


@pytest.mark.long
def test_change_request_survives_the_late_polled_push_of_an_earlier_repair() -> None:
    shift = build_polling_harness()
    shift.fail()
    token = shift.next()["token"]
    shift.do(REVIEW)
    shift.act(PUSH)
    assert shift.call("ada", Done(ISSUE, token))["ok"]
    assert shift.repairs() == CHANGES
    shift.wait(2 * 60 * MINUTE)  # the repair is not done, and its claim expires
    assert shift.repairs("bob") == CHANGES


@pytest.mark.long
def test_change_request_survives_the_late_push_webhook_of_the_reviewed_commit() -> None:
    shift = RepairHarness()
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
def test_review_webhook_that_arrives_before_the_opened_webhook_starts_a_repair() -> None:
    shift = RepairHarness()
    shift.do(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
    token = shift.call("ada", Claim(ISSUE))["token"]
    act_with_reversed_webhooks(shift, OPEN_PULL_ACT, REVIEW)
    assert shift.call("ada", Done(ISSUE, token, pull_request=PULL))["ok"]
    shift.settle()
    assert shift.repairs() == CHANGES
