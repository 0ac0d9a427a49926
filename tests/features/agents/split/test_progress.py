"""While a slow model works on a split, comments, the dashboard and the terminal say how far it is."""

import asyncio
from contextlib import nullcontext

import pytest

from bot.basics.vocabulary import Language
from bot.cli.plans import draft_progress
from bot.crews.port import Finished, Step
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.drafts.texts import describe_activity
from bot.record.draft import DraftAuthorKind, ModelUsage
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.virtual import SimulatedProcess

PLANNING = "The planner is reading and writing (call 3 to the model)."
REVIEWING = "Draft 1 is being reviewed and improved (call 4 to the model)."


async def run_slowly(_, job, stepped):
    await job.book(ModelUsage(calls=3))
    await asyncio.sleep(600)
    stepped(Step("planner", "{}", ModelUsage(calls=3)))
    await job.book(ModelUsage(calls=1))
    await asyncio.sleep(600)
    return Finished((), DraftAuthorKind.TEMPLATE)


@pytest.mark.long
def test_comments_dashboard_and_terminal_show_the_stage_and_model_call_of_a_split(monkeypatch, capsys):
    harness = AgentHarness()
    plan = harness.create_issue("anna", "WAZAA", "The shop", "- [ ] Add a cart")
    harness.settle()
    monkeypatch.setattr(SimulatedProcess, "run", run_slowly)
    monkeypatch.setattr(draft_progress, "open_ledger_view", lambda _: nullcontext(harness))
    harness.comment("anna", plan, "/ecos split")
    harness.wait(60_000)
    (name,) = OPEN_DRAFTS.of(harness.state)
    terminal = draft_progress.DraftProgress({}, name)

    for expected in (PLANNING, REVIEWING):
        harness.comment("anna", plan, "/ecos drafts")
        harness.comment("anna", plan, "/ecos why")
        harness.wait(60_000)
        terminal.record_wait(5)
        terminal.record_wait(5)

        assert sum(expected in comment for comment in harness.list_reply_texts(plan)) >= 2
        assert not any(f"{expected}." in comment for comment in harness.list_reply_texts(plan))
        assert expected in Visitor(harness, "anna").html(f"/issues/gerivdb/{plan.replace('#', '/')}")
        assert capsys.readouterr().err.count(expected) == 1
        assert terminal.seconds_without_change == 5
        assert "au modèle" in describe_activity(OPEN_DRAFTS.of(harness.state)[name], Language.FRENCH)
        harness.wait(500_000)
