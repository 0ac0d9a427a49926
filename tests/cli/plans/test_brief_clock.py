"""``ecos brief`` reports a wait that has become too long, although no entry of the log says so."""

import json
from contextlib import nullcontext
from copy import replace

import pytest

from bot.cli.client import service
from bot.cli.client.ledger import LedgerView
from bot.cli.plans import brief
from bot.lab.sandbox import acts
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.run_harness import NUMBER, WAZAA, RunHarness
from tests.replica.harness import build_seeded_store

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(("elapsed", "is_reported"), [(0, False), (MINUTE, True)])
def test_issue_that_stays_open_after_its_merge_is_reported_once_github_had_time_to_close_it(
    ecos, monkeypatch, elapsed, is_reported
):
    store = build_seeded_store()
    repo = replace(store.repository_named(WAZAA), closes_issues_on_merge=False)
    harness = RunHarness(store=store.with_repository(repo))
    harness.deliver(harness.job())
    harness.act(acts.MergePull("anna", WAZAA, NUMBER))
    harness.wait(5_000)
    ledger = nullcontext(LedgerView(harness.history, harness.state))
    monkeypatch.setattr(brief, "open_ledger_view", lambda _: ledger)
    monkeypatch.setattr(service, "wall_clock", lambda: harness.state.recorded_at + elapsed)

    lines = json.loads(ecos("brief", "--all", "--json").out)["lines"]

    assert any(line["cause"] == "not-closed" for line in lines) == is_reported
