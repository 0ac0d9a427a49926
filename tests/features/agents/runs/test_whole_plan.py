"""A choice of Together, a stop and a hold apply to all issues of a plan from the moment they are stored."""

import pytest

from bot.basics.vocabulary import HOUR
from bot.features.agents.runs.facts import StartCalled
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import ClaimHolder
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness
from tests.features.agents.runs.run_harness import PROFILE, RunHarness
from tests.features.oversight.awareness.needs_harness import read_needs


def submit_lone_start(harness, issue):
    """Append a start that the service did not check, and return whether the log allowed it."""
    call = StartCalled(
        item=harness.get_item_id(issue),
        by=ClaimHolder(PROFILE, instance="laptop-1"),
        runner="laptop",
        declared=(),
        lasting=HOUR,
        digest="",
    )
    harness.run(harness.log_calls.submit_and_await_decision(call))
    return harness.get_item_id(issue) in AGENT_RUNS.of(harness.state)


def test_first_issue_joins_although_a_dry_run_came_before_the_choice_of_together():
    harness = JointHarness()
    harness.ask(runs.Together(harness.plan, together=False))
    harness.preview(together=True)

    harness.ask(runs.Together(harness.plan))

    assert harness.job().joint is not None


@pytest.mark.parametrize("relation", ["part of a part", "listed"])
def test_log_refuses_a_lone_start_only_while_the_plan_runs_together(relation):
    harness = RunHarness()
    if relation == "listed":
        issue = harness.create_issue("anna", WEB, "Listed")
        plan = harness.create_issue("anna", API, "A list", f"- [ ] gerivdb/{issue}")
        harness.comment_and_settle("anna", plan, "/ecos track")
    else:
        issue = harness.create_issue("anna", WEB, "A detail", f"Part of gerivdb/{harness.issue}")
        plan = harness.plan
        harness.settle()
    harness.ask(runs.Together(plan))
    assert not submit_lone_start(harness, issue)

    harness.ask(runs.Together(plan, together=False))
    assert submit_lone_start(harness, issue)


def test_stop_of_a_plan_holds_its_running_waiting_and_later_issues_until_its_release():
    harness = JointHarness()
    job = harness.job()
    sub_plan = harness.add(WEB)
    detail = harness.create_issue("anna", WEB, "A detail", f"Part of gerivdb/{sub_plan}")
    harness.settle()
    harness.preview()

    harness.run_terminal_command("stop", harness.plan)

    harness.check_board()
    assert harness.beat(job).stop is AgentAttemptEnding.STOPPED
    harness.end(job, AgentAttemptEnding.STOPPED)
    later = harness.add(API)
    harness.settle()
    assert "4 stopped" in harness.next().message
    assert {harness.standing(issue) for issue in (harness.issue, detail, later)} == {"on hold"}
    needs = [(entry.rule, entry.item) for entry in read_needs(harness) if entry.rule != "review"]
    assert needs == [("stopped", harness.get_item_id(harness.plan))]

    harness.run_terminal_command("release", harness.plan)

    harness.check_board()
    assert len({harness.job(slot).item for slot in (1, 2, 3)}) == 3


def test_log_refuses_a_start_in_a_stopped_plan():
    harness = RunHarness()
    harness.run_terminal_command("stop", harness.plan)
    assert not submit_lone_start(harness, harness.issue)


def test_hold_label_of_a_plan_holds_its_running_waiting_and_nested_issues_until_its_removal():
    harness = JointHarness()
    job = harness.job()
    sub_plan = harness.add(WEB)
    detail = harness.create_issue("anna", WEB, "A detail", f"Part of gerivdb/{sub_plan}")
    harness.settle()
    harness.preview()

    harness.act_and_settle(acts.AddLabel, "anna", harness.plan, "on hold")

    harness.check_board()
    assert harness.beat(job).stop is AgentAttemptEnding.STOPPED
    harness.end(job, AgentAttemptEnding.STOPPED)
    assert harness.next().job is None
    assert {harness.standing(issue) for issue in (harness.issue, sub_plan, detail)} == {"on hold"}
    assert len([entry for entry in read_needs(harness) if entry.rule != "review"]) == 1

    harness.act_and_settle(acts.RemoveLabel, "anna", harness.plan, "on hold")

    harness.check_board()
    assert len({harness.job(slot).item for slot in (1, 2)}) == 2


def test_log_refuses_a_start_in_a_plan_that_is_on_hold():
    harness = RunHarness()
    harness.act_and_settle(acts.AddLabel, "anna", harness.plan, "on hold")
    assert not submit_lone_start(harness, harness.issue)
