"""When closing a plan is its next step."""

import pytest

from bot.features.oversight.awareness.next_step.finder import find_step_without_runners
from bot.lab.sandbox import acts
from tests.features.agents.claims.harness import AgentHarness
from tests.features.oversight.awareness.needs_harness import view
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(("task", "kind"), [("- [x] Write a guide", "close"), ("- [ ] Write a guide", "none")])
def test_plan_of_people_is_to_be_closed_only_once_no_task_is_open(task, kind):
    harness = AgentHarness()
    plan = harness.create_issue("anna", "WAZAA", "A plan", task)
    repo = parse_issue_name(plan).repo
    harness.act(acts.OpenPull("anna", repo, "Work", f"Part of gerivdb/{plan}", 900, {"a.py": "pass"}, head="work"))
    harness.act(acts.MergePull("anna", repo, 900))
    harness.settle()

    assert find_step_without_runners(harness.get_item_id(plan), view(harness)).kind == kind
