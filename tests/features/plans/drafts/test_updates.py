"""Updates across master issues, summaries and changelogs: from the change or the command to the section."""

from typing import Any

import pytest

from bot.basics.vocabulary import DAY, HOUR, Visibility
from bot.crews.port import Finished
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.record.draft import CrewFault, DraftAuthorKind
from tests.data_folders import require_outside_data
from tests.features.plans.drafts.model_harness import ScriptedModel
from tests.features.plans.drafts.updates_harness import (
    HERE,
    PLAN,
    THERE,
    approve_and_read_section,
    close,
    open_part_issue,
    say,
    start_with_linked_plans,
    wait_for_proposals,
    wait_for_updates,
)
from tests.replica.harness import ReplicaHarness, parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow


def reopen(harness: ReplicaHarness, where: str = THERE) -> ReplicaHarness:
    harness.act(acts.ReopenIssue("anna", parse_issue_name(where).repo, parse_issue_name(where).number))
    return harness


def test_burst_of_changes_yields_one_update_and_approving_causes_no_feedback_loop() -> None:
    harness = start_with_linked_plans()
    say(harness, "Depends on WAZAA#31", THERE)
    assert "**blocked**. It waits for [WAZAA#31]" in approve_and_read_section(harness)
    close(harness, "WAZAA#31").wait(50_000)
    close(harness, "DevTools#162")
    section = approve_and_read_section(harness)
    assert "now **open**. It was blocked." in section
    assert "says: “Uses: FLUENCE#20 (ask anna)”" in section
    assert "now **closed**. It was open.\n\n- This issue says: “Depends on DevTools#162”" in section
    assert len(wait_for_proposals(harness)) == 2
    assert len(wait_for_proposals(harness, THERE)) == 1, "WAZAA#29 is not blocked any more"
    say(harness, "/ecos approve", THERE)
    assert len(wait_for_proposals(harness)) == 2
    assert not OPEN_DRAFTS.of(harness.state)


def test_no_update_is_proposed_for_private_unrelated_or_reverted_changes() -> None:
    harness = start_with_linked_plans(f"{PLAN}\nUses: Vault#7")
    open_part_issue(harness, "Still to do")
    say(harness, f"Needed-By: {THERE}", "Vault#7")
    wait_for_updates(close(harness, "Vault#7"))
    wait_for_updates(close(harness, open_part_issue(harness, "Load testing of agents", repo="Vault")))
    wait_for_updates(close(harness, open_part_issue(harness, "A new logo")))
    close(harness).wait(55_000)
    reopen(harness).wait(HOUR)
    assert not harness.list_reply_texts(HERE)
    assert "Withdraw" not in repr(harness.list_payloads())


def test_update_reports_closing_and_reopening_of_an_issue_that_matches_a_plan_line() -> None:
    harness = start_with_linked_plans()
    open_part_issue(harness, "Still to do")
    close(harness, load := open_part_issue(harness, "Load testing of agents"))
    assert "Not ticked here: “Load testing of agents”. [FLUENCE#22]" in approve_and_read_section(harness)
    assert "is **open again**" in approve_and_read_section(reopen(harness, load))


def test_automatic_update_omits_unchanged_items_but_a_requested_update_lists_all() -> None:
    harness = start_with_linked_plans(f"{PLAN}- [ ] Retries of lost packets\n")
    open_part_issue(harness, "Still to do")
    load, retries = (open_part_issue(harness, title) for title in ("Load testing of agents", "Retries of lost packets"))
    assert "Load testing" in approve_and_read_section(close(harness, load))

    section = approve_and_read_section(close(harness, retries))
    assert [phrase in section for phrase in ("Retries", "Load testing", "DevTools")] == [True, False, False]

    say(harness, "/ecos docs --updates")
    section = approve_and_read_section(harness)
    assert all(phrase in section for phrase in ("Retries", "Load testing", "DevTools"))


def test_rejected_update_is_not_proposed_again_until_another_change() -> None:
    harness = close(start_with_linked_plans())
    wait_for_updates(harness)
    say(harness, "/ecos reject")
    harness.crash_and_restart()
    harness.edit_body("anna", HERE, f"{PLAN}\nMore words.")
    assert len(wait_for_proposals(harness)) == 1
    assert len(wait_for_proposals(close(harness, "DevTools#162"))) == 2


def test_open_update_proposal_gains_new_changes_and_is_withdrawn_when_they_are_reverted() -> None:
    harness = close(start_with_linked_plans())
    wait_for_updates(harness)
    (both,) = wait_for_proposals(close(harness, "DevTools#162"))
    assert both.count("now **closed**") == 2
    assert not wait_for_proposals(reopen(reopen(harness), "DevTools#162"))


def test_automatic_update_coexists_with_a_summary_and_is_replaced_by_a_requested_update() -> None:
    harness = close(start_with_linked_plans())
    wait_for_updates(harness)
    say(harness, "/ecos docs --summary")
    harness.wait(HOUR)
    assert "## Summary" in approve_and_read_section(harness, "summary")
    assert "now **closed**" in wait_for_proposals(harness)[0], "it is still open"
    say(harness, "/ecos docs --updates")
    assert "now **closed**" in approve_and_read_section(harness)
    assert len(wait_for_proposals(harness)) == 2, "replaced updates are deleted"


@pytest.mark.parametrize("settings", [{"propose_updates": False}, {"adopted": []}])
def test_no_update_is_proposed_when_disabled_or_the_owner_has_not_adopted_ecos(settings: dict[str, Any]) -> None:
    harness = close(start_with_linked_plans(**settings))
    assert not wait_for_proposals(harness)
    say(harness, "/ecos adopt")
    assert not wait_for_proposals(harness), "what changed before is no news"


@pytest.mark.long
def test_repository_config_can_disable_update_proposals() -> None:
    harness = start_with_linked_plans()
    harness.act(acts.WriteFile("anna", parse_issue_name(HERE).repo, ".github/ecos.yml", "propose_updates: false"))
    harness.wait(HOUR)
    assert not wait_for_proposals(close(harness))


def test_changes_found_by_an_import_trigger_no_update_proposal() -> None:
    harness = start_with_linked_plans()
    harness.act(acts.Uninstall("anna", "partner"))
    wait_for_updates(harness)
    harness.edit_body("anna", "partner/Shop#5", "Blocks gerivdb/FLUENCE#20")
    harness.act(acts.Install("anna", "partner"))
    assert not wait_for_proposals(harness)
    assert (THERE, "depends-on", "Shop#5") in harness.list_links()
    assert wait_for_proposals(close(harness))


@pytest.mark.long
def test_update_proposal_waits_while_the_thread_is_muted() -> None:
    harness = start_with_linked_plans()
    say(harness, "/ecos mute for 2h")
    assert not wait_for_proposals(close(harness))
    harness.wait(2 * HOUR)
    assert len(wait_for_proposals(harness)) == 1


def test_repository_made_private_is_removed_from_update_section_and_proposals() -> None:
    harness = close(start_with_linked_plans())
    approve_and_read_section(harness)
    wait_for_updates(reopen(harness))
    harness.act(acts.ChangeVisibility("anna", parse_issue_name(THERE).repo, Visibility.PRIVATE))
    assert not wait_for_proposals(harness)
    assert "Network protocols" not in harness.get_body(HERE)


@pytest.mark.long
def test_update_is_proposed_exactly_once_despite_a_crash_at_any_point() -> None:
    calm = start_with_linked_plans()
    first = len(calm.effects)
    wait_for_updates(close(calm))
    for crash in range(first, len(calm.effects)):
        harness = close(start_with_linked_plans(course=SimulationSettings(crashes=frozenset({crash}))))
        harness.wait(HOUR // 4)
        assert len(wait_for_proposals(harness)) == 1, crash


@pytest.mark.long
def test_real_world_plan_gets_its_update_and_summary_in_french() -> None:
    path = require_outside_data("ecosystem/wazaa-29.md")
    harness = start_with_linked_plans(path.read_text(), language="fr")
    close(harness, open_part_issue(harness, "Performance benchmarks: load testing"))
    section = approve_and_read_section(close(harness))
    assert "est maintenant **fermée**" in section
    assert "FLUENCE #20 (Network protocols)”" in section
    assert "Load testing multi-agents”. [FLUENCE#21]" in section
    say(harness, "/ecos docs --summary")
    assert "4 sur 7" in approve_and_read_section(harness, "summary")


def test_changelog_filters_finished_work_by_date_and_summary_shows_progress() -> None:
    harness = start_with_linked_plans(propose_updates=False)
    say(harness, "/ecos docs --changelog")
    assert "Nothing to propose: no work" in harness.list_reply_texts(HERE)[-1]
    close(harness, open_part_issue(harness, "Old work", HERE)).wait(2 * DAY)
    close(harness, open_part_issue(harness, "Load testing of the agents", HERE))
    close(harness, open_part_issue(harness, "A secret", HERE, "Vault"))
    say(harness, "Part of WAZAA#29", "WAZAA#30")
    wait_for_updates(close(harness, "WAZAA#30"))
    for since, count in (("", 2), ("--since 1d", 1), ("--since 2020-01-01", 2)):
        say(harness, f"/ecos docs --changelog {since}")
        section = approve_and_read_section(harness, "changelog")
        assert section.count("\n- ") == count, "without hidden and unmerged work"
        assert "the agents”, for “Load testing of agents” (found by" in section
    say(harness, "/ecos docs --summary")
    section = approve_and_read_section(harness, "summary")
    assert "This issue is **blocked** (2 of 2 done). It waits for [DevTools#162]" in section
    assert all("2 of 2 done" in text for text in (section, *harness.list_roll_up_texts(HERE)))
    say(harness, "/ecos docs --changelog --since 2025-02-30\n/ecos docs --summary --since 7d")
    assert "or a valid date as `YYYY-MM-DD`" in harness.list_reply_texts(HERE)[-1]
    assert "Unexpected argument: `--since`" in harness.list_reply_texts(HERE)[-1]


def test_update_that_a_crew_failed_to_write_says_why_and_claims_no_matching() -> None:
    failure = Finished((), DraftAuthorKind.TEMPLATE, "why", CrewFault.ABSENT)
    harness = start_with_linked_plans(course=SimulationSettings(crew=lambda _: ((), failure)))

    (proposal,) = wait_for_proposals(close(harness, THERE))

    assert "Drafted without a language model, because CrewAI is not installed" in proposal
    assert "matched" not in proposal


def test_model_is_called_only_for_an_update_that_is_posted() -> None:
    harness = start_with_linked_plans(course=SimulationSettings(crew=ScriptedModel(summary="It has ended.")))
    open_part_issue(harness, "Still to do")

    close(harness, open_part_issue(harness, "Gossip"))
    assert (wait_for_proposals(harness), harness.jobs) == ([], [])

    close(harness)
    assert "It has ended." in wait_for_proposals(harness)[0]
