"""The wording of summaries, changelogs and updates, especially for issues closed as not planned."""

import re

import pytest

from bot.basics.vocabulary import DAY
from bot.lab.sandbox import acts
from bot.text.skills import build_assignee_and_label_marks
from bot.work.endings import is_dropped
from tests.features.agents.claims.harness import AgentHarness
from tests.features.plans.drafts.updates_harness import (
    HERE,
    THERE,
    approve_and_read_section,
    close,
    open_part_issue,
    say,
    start_with_linked_plans,
    wait_for_updates,
)
from tests.replica.harness import ReplicaHarness, parse_issue_name

pytestmark = pytest.mark.slow

ENTRY = "Load testing of agents across regions under heavy traffic"


def drop(harness: ReplicaHarness, where: str) -> ReplicaHarness:
    harness.act(acts.CloseIssue("anna", parse_issue_name(where).repo, parse_issue_name(where).number, completed=False))
    return harness


def test_import_reads_the_not_planned_close_reason_and_reopening_clears_the_reason() -> None:
    before = AgentHarness()
    before.act_and_settle(acts.CloseIssue, "anna", "WAZAA#31", False)
    agent_harness = AgentHarness(store=before.world.store)
    assert is_dropped(agent_harness.get_item_id("WAZAA#31"), agent_harness.state)
    agent_harness.act_and_settle(acts.ReopenIssue, "anna", "WAZAA#31")
    agent_harness.act_and_settle(acts.CloseIssue, "anna", "WAZAA#31")
    assert not is_dropped(agent_harness.get_item_id("WAZAA#31"), agent_harness.state)
    assert build_assignee_and_label_marks((), (), "duplicate").not_planned


@pytest.mark.parametrize(
    ("language", "order"),
    [("en", "as of(.*closed as not planned){2}"), ("fr", "état au(.*fermée comme non planifiée){2}")],
)
def test_update_section_reports_issues_closed_as_not_planned_and_omits_unchanged_issues(
    language: str, order: str
) -> None:
    harness = start_with_linked_plans(language=language)
    drop(harness, open_part_issue(harness, "Load testing of agents"))
    section = approve_and_read_section(drop(harness, THERE))
    assert re.search(order, section, re.DOTALL)
    assert "DevTools" not in section, "it has not changed"


@pytest.mark.parametrize(
    ("language", "order"),
    [
        ("en", "as of.*Finished.*not planned.*A logo.*blocked by .DevTools#162.*Open tasks without an issue"),
        ("fr", "état au.*Terminé.*non planifié.*A logo.*bloquée par .DevTools#162.*Tâches ouvertes sans issue"),
    ],
)
def test_summary_lists_not_planned_work_and_changelog_omits_it(language: str, order: str) -> None:
    harness = start_with_linked_plans(f"- [ ] {ENTRY}\n- [ ] Tell the press", language=language, propose_updates=False)
    for nth in "12":
        close(harness, open_part_issue(harness, f"{ENTRY} {nth}", HERE))
    drop(harness, open_part_issue(harness, "A logo", HERE))
    say(harness, "Depends on DevTools#162", open_part_issue(harness, f"{ENTRY} 3", HERE))
    say(harness, "/ecos docs --summary")
    summary = approve_and_read_section(harness, "summary")
    assert re.search(order, summary, re.DOTALL)
    assert summary.count("A logo") == summary.count("regions …”") == 1
    say(harness, "/ecos docs --changelog")
    changelog = approve_and_read_section(harness, "changelog")
    assert [changelog.count(phrase) for phrase in ("A logo", f"“{ENTRY}”", "\n  - ")] == [0, 1, 2]


@pytest.mark.parametrize("purpose", ["changelog", "summary"])
def test_report_has_the_work_of_coordinated_plans_at_any_depth_and_each_item_once(purpose: str) -> None:
    harness = start_with_linked_plans(propose_updates=False)
    inner = harness.create_issue("anna", "WAZAA", "Invoices", f"Part of {THERE}\n\n- [ ] Tell the press")
    say(harness, "/ecos track", inner)
    say(harness, f"/ecos link {THERE} as coordinates")
    close(harness, open_part_issue(harness, "Render an invoice", inner))
    shared = open_part_issue(harness, "Store the cards", inner)
    say(harness, f"Part of {THERE}", shared)
    close(harness, shared)
    drop(harness, open_part_issue(harness, "A logo", inner))

    say(harness, f"/ecos docs --{purpose}")
    section = approve_and_read_section(harness, purpose)

    assert section.count("Render an invoice") == section.count("Store the cards") == 1
    assert (
        section.count("A logo") == section.count("“Invoices”") == section.count("the press") == (purpose == "summary")
    )


@pytest.mark.parametrize(("language", "words"), [("en", "The latest is from 20"), ("fr", "Le plus récent date du 20")])
def test_empty_changelog_says_when_the_last_work_was_finished(language: str, words: str) -> None:
    harness = start_with_linked_plans(language=language, propose_updates=False)
    close(harness, open_part_issue(harness, "A logo", HERE))
    harness.wait(3 * DAY)

    say(harness, "/ecos docs --changelog --since 1d")

    assert words in harness.list_reply_texts(HERE)[-1]


@pytest.mark.parametrize("purpose", ["summary", "changelog"])
def test_report_has_the_merged_pull_request_of_an_open_issue(purpose: str) -> None:
    harness = start_with_linked_plans(propose_updates=False)
    issue = open_part_issue(harness, "A logo", HERE)
    repo = parse_issue_name(HERE).repo
    harness.act(acts.OpenPull("anna", repo, "Draw a fox", f"Implements {issue}", number=900))
    harness.act(acts.MergePull("anna", repo, 900))
    wait_for_updates(harness)

    say(harness, f"/ecos docs --{purpose}")

    assert "“Draw a fox”; its issue is still open" in approve_and_read_section(harness, purpose)
