"""What people do while ecos ticks a box counts: the box is not ticked against it."""

import pytest

from bot.basics.vocabulary import OPERATOR_LOGIN
from bot.features.plans.plan_lines.facts import EditLines
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule, TimeoutAfter, TimeoutBefore
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received
from tests.features.plans.plan_lines.lines_harness import HERE, Plan
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

WAYS = pytest.mark.parametrize("polls", [False, pytest.param(True, marks=pytest.mark.long)])
MINUTE = 60_000
PLAN_PATH = "/issues/29$"
DISTURBANCES = {
    "none": FaultSchedule(),
    "crash": FaultSchedule(),
    "lost answer": FaultSchedule(rules=(Rule(TimeoutAfter(), "PATCH", PLAN_PATH),)),
}


def start_ticking(faults: FaultSchedule, *, polls: bool) -> Plan:
    """Return a plan with ``--tick`` whose first issue has just been closed."""
    plan = Plan(PollingHarness("anna") if polls else None)
    plan.say("docs --tick")
    plan.harness.world.faults = faults
    item = parse_issue_name(plan.first)
    plan.harness.act(acts.CloseIssue("anna", item.repo, item.number))
    return plan


def hold_up_tick(*, polls: bool) -> Plan:
    """Return a plan whose tick is decided, and waits for a rate limit of GitHub."""
    plan = start_ticking(FaultSchedule(rules=(Rule(ErrorStatus(429, 300), "PATCH", PLAN_PATH),)), polls=polls)
    harness = plan.harness
    while not any(isinstance(pending.action, EditLines) for pending in harness.state.outbox.values()):
        harness.step()
    harness.wait(MINUTE)
    assert plan.now == plan.text
    return plan


@WAYS
@pytest.mark.parametrize("disturbance", DISTURBANCES)
def test_box_that_is_unticked_right_after_its_tick_stays_unticked(polls: bool, disturbance: str) -> None:
    plan = start_ticking(DISTURBANCES[disturbance], polls=polls)
    harness = plan.harness
    while plan.now == plan.text:
        harness.step()

    harness.edit_body("anna", HERE, plan.text)
    if disturbance == "crash":
        harness.crash_and_restart()
    harness.wait(15 * MINUTE)
    plan.settle()

    assert (plan.now, plan.known()) == (plan.text, plan.text)


@WAYS
def test_tick_that_waits_is_not_written_until_reopened_work_is_done_again(polls: bool) -> None:
    plan = hold_up_tick(polls=polls)
    item = parse_issue_name(plan.first)

    plan.harness.act(acts.ReopenIssue("anna", item.repo, item.number))
    if polls:
        plan.harness.sleep(15 * MINUTE)
        plan.harness.crash_and_restart()
    plan.harness.wait(15 * MINUTE)
    assert plan.now == plan.text

    plan.close(plan.first)
    assert "[x] Read files" in plan.now


def test_tick_whose_first_attempt_never_reached_github_is_written_later() -> None:
    plan = start_ticking(FaultSchedule(rules=(Rule(TimeoutBefore(), "PATCH", PLAN_PATH),)), polls=False)

    plan.harness.wait(15 * MINUTE)

    assert "[x] Read files" in plan.now
    assert plan.known() == plan.now


@WAYS
def test_tick_that_waits_is_not_written_after_ticking_is_stopped(polls: bool) -> None:
    plan = hold_up_tick(polls=polls)

    stop = TerminalCommandSubmitted(OPERATOR_LOGIN, ("docs", "--tick", "--stop", "--issue", HERE))
    plan.harness.propose(Received(stop), "terminal:1")
    plan.harness.wait(15 * MINUTE)

    assert plan.now == plan.text
