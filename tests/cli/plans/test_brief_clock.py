"""``ecos brief`` asks for the review of a joint run when the run is idle, and not between two attempts."""

import json
from contextlib import nullcontext

import pytest

from bot.cli.client.ledger import LedgerView
from bot.cli.plans import brief
from bot.features.awareness.needs import Wait
from bot.features.runs.joint_progress import MAX_IDLE_TIME
from bot.vocabulary import DAY
from tests.features.claims.harness import MINUTE
from tests.features.runs.joint_harness import WEB, JointHarness


@pytest.mark.parametrize(
    ("idle_time", "is_asked"), [(MINUTE, False), (MAX_IDLE_TIME + MINUTE, True), (2 * DAY, True)]
)
def test_brief_measures_the_idle_time_although_no_later_entry_is_written(
    ecos, monkeypatch, idle_time, is_asked
):
    harness = JointHarness()
    harness.add(WEB, harness.issue)
    harness.settle()
    pull = harness.join(harness.job())
    harness.settle()
    ledger = nullcontext(LedgerView(harness.history, harness.state))
    monkeypatch.setattr(brief, "open_ledger_view", lambda _: ledger)
    monkeypatch.setattr(brief, "wall_clock", lambda: harness.state.recorded_at + idle_time)

    lines = json.loads(ecos("brief", "--all", "--json").out)["lines"]

    reviews = [line["item"] for line in lines if line["rule"] == Wait.REVIEW]
    assert any(item.endswith(pull) for item in reviews) == is_asked
