"""``ecos brief`` on a ledger."""

import json
from contextlib import nullcontext
from copy import replace

import pytest

from bot.cli.client.ledger import LedgerView
from bot.features.oversight.awareness.needs import collect_needs
from bot.findings.kinds import FindingKind
from bot.runner_api.run_listing import Set
from tests.cli.conftest import Ecos
from tests.features.agents.runs.run_harness import PROFILE, RunHarness
from tests.features.oversight.awareness.digest_harness import add_stalled_dependency
from tests.features.oversight.awareness.team import Team
from tests.findings.cases import start_night

pytestmark = pytest.mark.slow


def test_brief_lists_items_needing_attention_as_of_last_log_entry(ecos: Ecos, monkeypatch: pytest.MonkeyPatch) -> None:
    assert ecos("brief").out == "Nothing needs a person.\n"
    add_stalled_dependency(team := Team())
    team.skip(2)
    log = nullcontext(LedgerView(team.history, team.state))
    monkeypatch.setattr("bot.cli.plans.brief.open_ledger_view", lambda _: log)
    assert "12h or 7d" in ecos("brief", "--since", "soon").err
    review, line = json.loads(ecos("brief", "--json").out)["lines"]
    told = ecos("brief", "--since", "3d")

    assert (review["rule"], review["item"], review["silence"]) == ("review", "gerivdb/WAZAA#30", None)
    assert review["text"].endswith("waits for your review: https://github.com/gerivdb/WAZAA/pull/30")
    assert line["silence"] == "/ecos silence critical-path WAZAA#32 for 14d"
    assert line["evidence"] == ["gerivdb/WAZAA#29", "gerivdb/WAZAA#33"]
    assert told.out == f"critical-path  since 2026-03-02  {line['text']}\n"
    assert told.err.startswith("As of 2026-03-04")
    assert ecos("brief", "--since").out == "Nothing new needs a person.\n"

    assert "Silences" not in told.err
    team.ask(line["silence"].removeprefix("/ecos "))
    log = nullcontext(LedgerView(team.history, team.state))
    assert "Silences in force: 1." in ecos("brief").err


def test_brief_with_since_option_still_lists_paused_agent_profile(ecos, monkeypatch):
    harness = RunHarness()
    harness.ask(Set(PROFILE, paused=True))
    log = nullcontext(LedgerView(harness.history, harness.state))
    monkeypatch.setattr("bot.cli.plans.brief.open_ledger_view", lambda _: log)
    assert f"ecos run resume {PROFILE}" in ecos("brief", "--since").out
    assert ecos("brief").out.split()[:3] == ["paused", "The", "agent"], "a pause has no date"


@pytest.mark.parametrize(
    ("kind", "doubt"),
    [
        (FindingKind.REVIEWER_OBJECTS, "(1 issue worth a look: WAZAA#"),
        (FindingKind.PLAN_REVIEWER_OBJECTS, "(the plan's review has findings)"),
    ],
)
def test_brief_names_what_is_in_doubt_and_gives_the_next_step_a_line_only_on_a_terminal(ecos, monkeypatch, kind, doubt):
    night = start_night(kind)
    monkeypatch.setattr(
        "bot.cli.plans.brief.open_ledger_view", lambda _: nullcontext(LedgerView(night.history, night.state))
    )
    monkeypatch.setattr(
        "bot.cli.plans.brief.collect_needs",
        lambda *given: [replace(entry, page_url="http://127.0.0.1/review") for entry in collect_needs(*given)],
    )
    monkeypatch.setenv("COLUMNS", "300")
    text = json.loads(ecos("brief", "--json").out)["lines"][0]["text"]
    assert doubt in text
    assert "\n" not in text
    assert ecos("brief").out.splitlines()[0].endswith(text)

    monkeypatch.setattr("bot.cli.output.markdown.is_stdout_terminal", lambda: True)
    header, need, step, *commands = ecos("brief").out.splitlines()

    assert header.split() == ["KIND", "SINCE", "WHAT"]
    assert need.strip().endswith("http://127.0.0.1/review")
    assert step.strip().startswith("Next: fix what the reviewer objects to")
    assert f"Review: `ecos plan '{night.plan}'`" in map(str.strip, commands)
