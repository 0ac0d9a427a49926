"""A command that the terminal advises names the right thing, and does what its label says."""

import re
import shlex
from contextlib import nullcontext

import pytest

from bot.basics.vocabulary import Relation
from bot.cli.client.ledger import LedgerView
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.links.texts import LinkConfirmed, MentionsConfirmed, SuggestionsLinked
from bot.findings.kinds import FindingKind
from bot.orchestrator.say.replies import render_reply
from tests.features.agents.claims.harness import AgentHarness
from tests.features.agents.split.split_harness import start_with_split_proposal
from tests.findings import cases
from tests.replica.harness import build_test_policy

pytestmark = pytest.mark.slow

PLAN, OTHER = "WAZAA#29", "FLUENCE#20"


@pytest.fixture
def run(ecos, monkeypatch):
    def run_on(harness, *arguments):
        ledger = nullcontext(LedgerView(harness.history, harness.state))
        monkeypatch.setattr("bot.cli.plans.status.open_ledger_view_for", lambda *_: ledger)
        monkeypatch.setattr("bot.cli.plans.comment_commands.open_ledger_view_or_empty", lambda _: ledger)
        output = ecos(*arguments)
        return output.out + output.err

    return run_on


@pytest.fixture
def drafts():
    """Return a harness in which the plan has a draft of issues, and another issue a summary, and both ids."""
    harness = start_with_split_proposal()
    (split,) = OPEN_DRAFTS.of(harness.state)
    harness.comment("anna", OTHER, "/ecos docs --summary")
    harness.run_until_idle()
    (summary,) = {*OPEN_DRAFTS.of(harness.state)} - {split}
    return harness, split, summary


def test_status_names_the_draft_of_its_own_plan_and_how_to_read_it(run, drafts):
    harness, split, summary = drafts

    output = run(harness, "status", PLAN)

    assert f"ecos approve {split}" in output
    assert re.search(r"ecos plan '\S*WAZAA#29' --all", output)
    assert summary not in output
    assert re.search(r"ecos plan '\S*FLUENCE#20' --all", run(harness, "status", summary))


@pytest.mark.parametrize("verb", ["approve", "reject"])
def test_refusal_without_an_id_lists_each_draft_with_its_issue(run, drafts, monkeypatch, verb):
    harness, split, summary = drafts
    refusal = {"ok": False, "message": "", "reason": "no-such-draft"}
    monkeypatch.setattr("bot.cli.plans.comment_commands.send_to_running_bot", lambda *_: refusal)

    output = run(harness, verb)

    assert re.search(rf"{split}` for \S*WAZAA\\?#29", output)
    assert re.search(rf"{summary}` for \S*FLUENCE\\?#20", output)


@pytest.mark.parametrize("is_terminal", [True, False])
def test_plan_with_all_shows_the_text_of_a_draft_that_is_no_split(run, drafts, monkeypatch, is_terminal):
    harness, _, summary = drafts
    monkeypatch.setattr("bot.cli.output.summary.is_stdout_terminal", lambda: is_terminal)

    output = run(harness, "plan", OTHER, "--all")

    assert "This issue is" in output
    assert f"ecos approve {summary}" in output


def test_status_quotes_the_question_that_it_asks_to_answer(run):
    night = cases.start_night(FindingKind.MISSING)
    cases.ask(night, cases.QUESTION)

    assert f"> {cases.QUESTION}" in run(night, "status", night.plan)


@pytest.mark.parametrize("relation", ["part-of", "depends-on", "relates"])
def test_undo_hint_of_link_and_confirm_removes_the_link_on_the_terminal(relation):
    harness = AgentHarness(policy=build_test_policy())
    harness.run_terminal_command("link", "WAZAA#31", relation, OTHER)
    (link,) = (link for link in harness.state.links if link.relation is Relation(relation) and link.source.number == 31)
    audience = LedgerView(harness.history, harness.state).build_audience()

    messages = (LinkConfirmed(link), MentionsConfirmed((link,)), SuggestionsLinked((link,)))
    (hint,) = {re.findall(r"`ecos (.*?)`", render_reply((message,), audience))[0] for message in messages}
    harness.run_terminal_command(*shlex.split(hint))

    assert shlex.split(hint)[2] == relation
    assert link not in harness.state.list_links_in_effect(link.source)
