"""``ecos plan`` prints the merge order, followed by the review of the pull requests."""

import json
from contextlib import nullcontext

import pytest

from bot.cli.client.ledger import LedgerView
from tests.features.agents.runs.run_harness import RunHarness

pytestmark = pytest.mark.slow


def test_plan_command_prints_pull_request_review_after_merge_order(ecos, monkeypatch):
    harness = RunHarness()
    later = harness.part(body=f"Depends on {harness.issue}")
    harness.settle()
    harness.deliver(harness.job())
    ledger = nullcontext(LedgerView(harness.history, harness.state))
    monkeypatch.setattr("bot.cli.plans.comment_commands.open_ledger_view_or_empty", lambda _: ledger)

    answer = json.loads(ecos("plan", harness.plan, "--json").out)
    assert [pull["item"]["name"] for pull in answer["review"]["pull_requests"]] == ["WAZAA#60"]
    assert ecos("plan", harness.plan).out == (
        f"{answer['message']}\n\n"
        "Not checked:\n"
        f"  {harness.issue} A part, in WAZAA#60\n"
        "    ecos has no record of how this work was tested. "
        "A person or an earlier version of ecos may have pushed it.\n"
        "      ecos can test it if its author has write access and `ecos up` or `ecos run` is running. "
        "Test it: `ecos plan 'gerivdb/WAZAA#60'`\n\n"
        "Still missing:\n"
        f"  {later} A part: blocked (waits for {harness.issue})\n\n"
        "Not all comments on GitHub could be read, so one may still be unanswered.\n\n"
        "WAZAA#60 Fix, by coder\n"
        "  Checks: none known (GitHub was not asked)\n"
        f"  {harness.issue} A part\n"
        "    Verdict: not checked (see above)\n"
        "    Criterion: A part\n\n"
        f"Next: review the work.\n  Merge: `ecos merge '{harness.plan}'`\n"
    )
