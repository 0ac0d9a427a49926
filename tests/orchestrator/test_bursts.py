"""A burst of webhooks for the sub-issues of a large plan does not have the whole plan read for each of them."""

from collections import Counter
from typing import Any

import pytest

from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.lab.sandbox import acts
from bot.orchestrator.act import action_worker
from bot.orchestrator.runtime.context import MANY_LINKS_OF_ITEM
from bot.orchestrator.sync import follow_up
from bot.record.action import RefreshItemAspect
from tests.replica.harness import ReplicaHarness, parse_issue_name

pytestmark = pytest.mark.slow

PLAN = "WAZAA#29"
SUB_ISSUE_COUNT = MANY_LINKS_OF_ITEM + 10
CLOSED_COUNT = 40
WEBHOOK_GAP_MS = 10


def test_burst_of_closed_sub_issues_has_their_plan_read_only_a_few_times(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = ReplicaHarness().run_until_idle()
    sub_issues = [
        parse_issue_name(harness.create_issue("anna", "Extension", f"Frame {nth}", f"Part of: {PLAN}"))
        for nth in range(SUB_ISSUE_COUNT)
    ]
    harness.run_until_idle().wait(60_000)
    roll_up = RefreshItemAspect(harness.get_item_id(PLAN), ROLL_UP_ASPECT)
    readings = Counter[str]()
    find_affected_items = follow_up.find_affected_items
    render_task = action_worker.render_task

    def count_comparison(*arguments: Any) -> Any:
        readings["compared"] += 1
        return find_affected_items(*arguments)

    def count_rendering(task: Any, *arguments: Any) -> Any:
        readings["rendered"] += task.action == roll_up
        return render_task(task, *arguments)

    monkeypatch.setattr(follow_up, "find_affected_items", count_comparison)
    monkeypatch.setattr(action_worker, "render_task", count_rendering)
    for sub_issue in sub_issues[:CLOSED_COUNT]:
        harness.act(acts.CloseIssue("anna", sub_issue.repo, sub_issue.number))
        harness.wait(WEBHOOK_GAP_MS)
    harness.run_until_idle()

    assert f"{CLOSED_COUNT} of {SUB_ISSUE_COUNT} done" in harness.list_roll_up_texts(PLAN)[0]
    assert 0 < readings["compared"] <= 5, readings
    assert 0 < readings["rendered"] <= 3, readings
