"""An issue begins in a joint run only if all that it waits for is on that run's branches."""

import pytest

from bot.lab.sandbox import acts
from bot.runner_api import runs
from bot.work.shared_runs import can_begin_in_shared_run, map_issues_to_plans_with_shared_runs
from bot.work.status import build_work_for_readers
from tests.features.agents.runs.joint_harness import API, JointHarness

pytestmark = pytest.mark.slow


@pytest.fixture
def crew():
    """Return a joint run whose first issue has joined."""
    harness = JointHarness()
    harness.join(harness.job())
    return harness


def read_work(crew):
    crew.settle()
    return build_work_for_readers(crew.state, None)


def can_begin(crew, issue):
    return can_begin_in_shared_run(crew.get_item_id(issue), crew.get_item_id(crew.plan), read_work(crew))


def test_joined_blocker_counts_only_while_it_is_wanted_and_needs_nothing_else(crew):
    issue = crew.add(API, crew.issue)
    outside = crew.create_issue("anna", API, "Outside")
    text = crew.get_body(crew.issue)
    for need in (outside, "WAZAA#9999"):
        crew.edit_body("anna", crew.issue, f"{text}\n\nDepends on gerivdb/{need}")
        assert not can_begin(crew, issue)
        assert crew.standing(crew.issue) == "blocked"
    crew.edit_body("anna", crew.issue, text)
    assert can_begin(crew, issue)
    assert crew.standing(issue) == "blocked"
    assert not can_begin_in_shared_run(crew.get_item_id(issue), crew.get_item_id(outside), read_work(crew))
    crew.comment_and_settle("anna", issue, "/ecos stop")
    assert not can_begin(crew, issue)
    crew.act_and_settle(acts.CloseIssue, "anna", crew.issue, False)
    assert not read_work(crew).is_work_on_shared_run_branches(crew.get_item_id(crew.issue), crew.get_item_id(crew.plan))


def test_sub_plan_has_joined_only_if_it_has_no_work_but_its_joined_parts(crew):
    text = f"## Sub-issues\n\n- [ ] gerivdb/{crew.issue}\n"
    sub_plan = crew.create_issue("anna", API, "A stage", text)
    issue = crew.add(API, sub_plan)
    for more, has_joined in [
        ("- [ ] Write the manual", False),
        ("\n## Notes\n\nDepends on #9999", False),
        ("- [x] Write the manual", True),
    ]:
        crew.edit_body("anna", sub_plan, text + more)
        assert can_begin(crew, issue) == has_joined, more
    crew.act_and_settle(acts.CloseIssue, "anna", sub_plan, False)
    assert not read_work(crew).is_work_on_shared_run_branches(crew.get_item_id(sub_plan), crew.get_item_id(crew.plan))


def test_running_issue_has_not_joined_although_its_parts_have(crew):
    running = crew.add(API, crew.issue)
    issue = crew.add(API, running)
    crew.settle()
    crew.job()
    assert crew.standing(running) == "in progress"
    crew.edit_body("anna", running, f"Part of gerivdb/{crew.plan}\n\n## Sub-issues\n\n- [ ] gerivdb/{crew.issue}")
    assert not can_begin(crew, issue)


def test_only_open_issues_of_an_open_plan_that_runs_together_belong_to_its_run(crew):
    crew.act_and_settle(acts.CloseIssue, "anna", crew.add(API))
    assert [*map_issues_to_plans_with_shared_runs(read_work(crew))] == [crew.get_item_id(crew.issue)]
    crew.ask(runs.Together(crew.plan, together=False))
    assert not map_issues_to_plans_with_shared_runs(read_work(crew))
    crew.ask(runs.Together(crew.plan))
    crew.act_and_settle(acts.CloseIssue, "anna", crew.plan)
    assert not map_issues_to_plans_with_shared_runs(read_work(crew))


def test_closed_pull_request_holds_all_its_issues_but_the_first(crew):
    second = crew.add(API)
    crew.settle()
    crew.join(crew.job())
    crew.settle()
    assert crew.standing(second) == "in review"
    crew.finish(acts.CloseIssue, API)
    assert (crew.standing(crew.issue), crew.standing(second)) == ("ready", "on hold")


def test_blocker_whose_parts_are_done_has_joined_only_if_it_consists_of_them(crew):
    blocker = crew.create_issue("anna", API, "A stage")
    part = crew.create_issue("anna", API, "Split off", f"Part of gerivdb/{blocker}")
    issue = crew.add(API, blocker)
    crew.act_and_settle(acts.CloseIssue, "anna", part)
    assert not can_begin(crew, issue)
    crew.edit_body("anna", blocker, f"## Sub-issues\n\n- [x] gerivdb/{part}\n")
    assert can_begin(crew, issue)


def test_tracked_plan_without_parts_has_not_joined(crew):
    blocker = crew.create_issue("anna", API, "A stage")
    crew.comment_and_settle("anna", blocker, "/ecos track")
    assert not can_begin(crew, crew.add(API, blocker))


def test_sub_plan_with_an_unresolved_blocker_has_not_joined(crew):
    sub_plan = crew.create_issue("anna", API, "A stage", "Depends on #9999")
    crew.edit_body("anna", crew.issue, f"Part of gerivdb/{sub_plan}")
    assert crew.get_item_id(sub_plan) in read_work(crew).list_leaf_items(crew.get_item_id(sub_plan))
