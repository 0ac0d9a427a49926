"""The user is told of a repair that waits for a runner."""

import pytest

from bot.basics.vocabulary import Language
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import NeedKind
from bot.lab.sandbox import acts
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.joint_harness import WEB, JointHarness
from tests.features.agents.runs.run_harness import NUMBER, PROFILE, WAZAA, RunHarness
from tests.features.oversight.awareness.needs_harness import read_needs, view

pytestmark = pytest.mark.slow


def list_waiting_repairs(harness):
    return [entry for entry in read_needs(harness) if entry.rule is NeedKind.REPAIR]


def test_requested_repair_of_a_joint_run_is_listed_with_its_command_until_it_begins():
    harness = JointHarness()
    harness.add(WEB, harness.issue)
    harness.settle()
    harness.join(harness.job())
    harness.settle()
    pull = harness.join(harness.job())
    harness.settle()
    assert list_waiting_repairs(harness) == []

    harness.comment_and_settle("anna", pull, "/ecos repair round half to even")

    (entry,) = list_waiting_repairs(harness)
    command = f"`ecos run '{harness.plan}' --agent {PROFILE}`"
    assert entry.item == harness.get_item_id(pull)
    assert command in describe_entry(entry, view(harness))
    assert command in describe_entry(entry, view(harness), language=Language.FRENCH)
    page = Visitor(harness, "anna").html("/")
    assert "Repair waits" in page
    assert "/actions/silence" not in page.partition('id="obstacles"')[2].partition("</li>")[0]

    harness.job()
    assert list_waiting_repairs(harness) == []


def test_repair_of_a_failed_check_is_listed_unless_a_runner_is_busy_or_a_person_took_over():
    harness = RunHarness(parts=2)
    harness.deliver(harness.job())
    other_job = harness.job()
    harness.act(acts.EndWorkflow("anna", WAZAA, "build", "failure", NUMBER))
    harness.settle()
    assert list_waiting_repairs(harness) == [], "the runner takes the repair next"

    harness.deliver(other_job, NUMBER + 1)
    (entry,) = list_waiting_repairs(harness)
    assert f"`ecos run '{harness.issue}' --agent {PROFILE}`" in describe_entry(entry, view(harness))

    harness.act_and_settle(acts.Assign, "anna", harness.issue, "anna")
    assert list_waiting_repairs(harness) == []
