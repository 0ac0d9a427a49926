"""How summary, changelog and updates read, and what they say of work that was not planned."""

import re

import pytest

from bot.lab.sandbox import acts
from bot.text.skills import build_marks
from bot.work.endings import is_dropped
from tests.features.claims.harness import AgentHarness
from tests.features.drafts.test_updates import HERE, THERE, approved, close, linked, say, work
from tests.replica.harness import ReplicaHarness, place

ENTRY = "Load testing of agents across regions under heavy traffic"


def drop(harness: ReplicaHarness, where: str) -> ReplicaHarness:
    harness.act(acts.CloseIssue("anna", place(where).repo, place(where).number, completed=False))
    return harness


def test_an_import_reads_the_reason_and_reopening_ends_it() -> None:
    before = AgentHarness()
    before.does(acts.CloseIssue, "anna", "WAZAA#31", False)
    agent_harness = AgentHarness(store=before.world.store)
    assert is_dropped(agent_harness.id("WAZAA#31"), agent_harness.state)
    agent_harness.does(acts.ReopenIssue, "anna", "WAZAA#31")
    agent_harness.does(acts.CloseIssue, "anna", "WAZAA#31")
    assert not is_dropped(agent_harness.id("WAZAA#31"), agent_harness.state)
    assert build_marks((), (), "duplicate").not_planned


@pytest.mark.parametrize(
    ("language", "order"),
    [
        ("en", "as of(.*closed as not planned){2}"),
        ("fr", "état au(.*fermée comme non planifiée){2}"),
    ],
)
def test_an_update(language: str, order: str) -> None:
    harness = linked(language=language)
    drop(harness, work(harness, "Load testing of agents"))
    section = approved(drop(harness, THERE))
    assert re.search(order, section, re.DOTALL)
    assert "DevTools" not in section, "it has not changed"


@pytest.mark.parametrize(
    ("language", "order"),
    [
        ("en", "as of.*Finished.*not planned.*A logo.*blocked by .DevTools#162.*except those"),
        ("fr", "état au.*Terminé.*non planifié.*A logo.*bloquée par .DevTools#162.*sauf celles"),
    ],
)
def test_summary_and_changelog(language: str, order: str) -> None:
    harness = linked(
        f"- [ ] {ENTRY}\n- [ ] Tell the press", language=language, propose_updates=False
    )
    for nth in "12":
        close(harness, work(harness, f"{ENTRY} {nth}", HERE))
    drop(harness, work(harness, "A logo", HERE))
    say(harness, "Depends on DevTools#162", work(harness, f"{ENTRY} 3", HERE))
    say(harness, "/ecos docs --summary")
    summary = approved(harness, "summary")
    assert re.search(order, summary, re.DOTALL)
    assert summary.count("A logo") == summary.count("regions …”") == 1
    say(harness, "/ecos docs --changelog")
    changelog = approved(harness, "changelog")
    assert [changelog.count(one) for one in ("A logo", f"“{ENTRY}”", "\n  - ")] == [0, 1, 2]
