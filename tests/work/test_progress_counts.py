"""Tests that the shortcut which counts a plan's progress once for all readers gives the same numbers as
counting for each.
"""

import pytest

from bot.features.plans.rollup import events
from bot.lab.sandbox import acts
from bot.work.status import build_work_for_readers
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

PULL = "Part of gerivdb/WAZAA#29\n\nCloses gerivdb/Vault#7"


@pytest.mark.parametrize("listed", [False, True])
def test_shared_progress_count_matches_counting_per_private_repository(
    listed: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    harness = AgentHarness()
    plan = harness.get_item_id("WAZAA#29")

    def check() -> None:
        harness.settle()
        counts = events._count_pieces_by_repository(plan, build_work_for_readers(harness.state, None))
        with monkeypatch.context() as slow:
            slow.setattr(events, "_are_pieces_independent", lambda *_: False)
            assert counts == events._count_pieces_by_repository(plan, build_work_for_readers(harness.state, None))

    if listed:
        harness.edit_body("anna", "WAZAA#29", "- [ ] gerivdb/Vault#7")
    for part in ("WAZAA#31", "Vault#7"):
        harness.comment_and_settle("anna", part, "Part of gerivdb/WAZAA#29")
    check()
    harness.act(acts.OpenPull("anna", parse_issue_name("WAZAA#29").repo, "Fix", PULL))
    check()
