"""The bot can read the master issue of each plan file, however long its checklist is."""

import pytest

from bot.features.agents.plan_files.plan_text import build_plan_text
from bot.state.feature_tables.plans import PLAN_ENTRIES
from tests.choice import mark_long_except
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

BLOCKERS = ", ".join(f"gerivdb/WAZAA#{number}" for number in range(40, 60))
HEAD_AND_LINE_BY_SHAPE = {
    "boxes": ("", "- [ ] work {0}"),
    "criteria": ("- [ ] work\n\n## Acceptance criteria", "- [ ] works {0}"),
    "chain": ("", "- [ ] T{0} do (after T{1})"),
    "nested": (f"- [ ] all, depends on {BLOCKERS}", "  - [ ] gerivdb/WAZAA#{0}"),
}


@pytest.mark.parametrize("shape", mark_long_except(HEAD_AND_LINE_BY_SHAPE, "boxes"))
def test_master_issue_of_a_file_with_1400_checkboxes_is_read_and_not_parked(shape):
    head, line = HEAD_AND_LINE_BY_SHAPE[shape]
    lines = [line.format(number, number - 1) for number in range(100, 1_500)]
    plan = build_plan_text("backlog.md", "\n".join((head, *lines)))
    harness = ReplicaHarness()

    issue = harness.create_issue("anna", "WAZAA", plan.title, plan.text)
    harness.run_until_idle()

    assert not harness.state.waiting_causes
    stored = PLAN_ENTRIES.of(harness.state)[harness.get_item_id(issue)]
    assert len(stored.entries + stored.criteria) == plan.text.count("[ ]")
    assert plan.is_cut is (shape in ("chain", "nested"))
