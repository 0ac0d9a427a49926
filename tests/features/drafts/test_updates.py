"""Updates across master issues, summaries and changelogs: from the change or the command to the section."""

from typing import Any

import pytest

from bot.features.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.text.section import find_section
from bot.vocabulary import DAY, HOUR, Visibility
from tests.data_folders import require_outside_data
from tests.replica.harness import ReplicaHarness, place, policy
from tests.replica.virtual import Course

HERE, THERE = "WAZAA#29", "FLUENCE#20"
MASTERS = [
    f"gerivdb/{one}"
    for one in (HERE, THERE, "DevTools#162", "Extension#1", "ECOYSTEM#236", "Vault#7")
]
PLAN = """Uses: FLUENCE#20 (ask @anna)

Depends on DevTools#162

- [ ] Load testing of agents
"""


def rest(harness: ReplicaHarness) -> None:
    harness.wait(HOUR // 12).flow()


def linked(plan: str = PLAN, course: Course | None = None, **settings: Any) -> ReplicaHarness:
    harness = ReplicaHarness(course, policy=policy(master_issues=MASTERS, **settings))
    harness.rewrite("anna", HERE, plan)
    harness.rewrite("anna", THERE, "Feeds: WAZAA#29")
    harness.flow().wait(2_000)
    return harness


def close(harness: ReplicaHarness, where: str = THERE) -> ReplicaHarness:
    harness.act(acts.CloseIssue("anna", place(where).repo, place(where).number))
    return harness


def reopen(harness: ReplicaHarness, where: str = THERE) -> ReplicaHarness:
    harness.act(acts.ReopenIssue("anna", place(where).repo, place(where).number))
    return harness


def say(harness: ReplicaHarness, text: str, where: str = HERE) -> None:
    harness.say("anna", where, text)
    rest(harness)


def work(harness: ReplicaHarness, title: str, of: str = THERE, repo: str = "FLUENCE") -> str:
    opened = harness.open("anna", repo, title, f"Part of {of}")
    rest(harness)
    return opened


def proposals(harness: ReplicaHarness, where: str = HERE) -> list[str]:
    rest(harness)
    return [one.replace("\\", "") for one in harness.said(where) if "ecos:section draft" in one]


def approved(harness: ReplicaHarness, purpose: str = "updates") -> str:
    rest(harness)
    say(harness, "/ecos approve")
    found = find_section(harness.text(HERE), purpose)
    assert found is not None
    return found.content.replace("\\", "").replace("<!-- -->", "")


def test_a_burst_becomes_one_section_and_nothing_comes_back() -> None:
    harness = linked()
    say(harness, "Depends on WAZAA#31", THERE)
    assert "**blocked**. It waits for [WAZAA#31]" in approved(harness)
    close(harness, "WAZAA#31").wait(50_000)
    close(harness, "DevTools#162")
    section = approved(harness)
    assert "now **open**. It was blocked." in section
    assert "says: “Uses: FLUENCE#20 (ask anna)”" in section
    assert "now **closed**. It was open.\n\n- This issue says: “Depends on DevTools#162”" in section
    assert len(proposals(harness)) == 2
    assert len(proposals(harness, THERE)) == 1, "WAZAA#29 is not blocked any more"
    say(harness, "/ecos approve", THERE)
    assert len(proposals(harness)) == 2
    assert not OPEN_DRAFTS.of(harness.state)


def test_nothing_is_proposed_if_nothing_changed_for_the_readers() -> None:
    harness = linked(f"{PLAN}\nUses: Vault#7")
    work(harness, "Still to do")
    say(harness, f"Needed-By: {THERE}", "Vault#7")
    rest(close(harness, "Vault#7"))
    rest(close(harness, work(harness, "Load testing of agents", repo="Vault")))
    rest(close(harness, work(harness, "A new logo")))
    close(harness).wait(55_000)
    reopen(harness).wait(HOUR)
    assert not harness.said(HERE)
    assert "Withdraw" not in repr(harness.payloads())


def test_work_that_the_text_speaks_of_is_reported_when_it_ends_and_begins_again() -> None:
    harness = linked()
    work(harness, "Still to do")
    close(harness, load := work(harness, "Load testing of agents"))
    assert "Not ticked here: “Load testing of agents”. [FLUENCE#22]" in approved(harness)
    assert "is **open again**" in approved(reopen(harness, load))


def test_an_update_leaves_out_what_is_unchanged_unless_nothing_else_is_asked_for() -> None:
    harness = linked(f"{PLAN}- [ ] Retries of lost packets\n")
    work(harness, "Still to do")
    load, retries = (
        work(harness, one) for one in ("Load testing of agents", "Retries of lost packets")
    )
    assert "Load testing" in approved(close(harness, load))

    section = approved(close(harness, retries))
    assert [one in section for one in ("Retries", "Load testing", "DevTools")] == [
        True,
        False,
        False,
    ]

    say(harness, "/ecos docs --updates")
    section = approved(harness)
    assert all(one in section for one in ("Retries", "Load testing", "DevTools"))


def test_a_rejected_update_waits_for_another_change() -> None:
    harness = close(linked())
    rest(harness)
    say(harness, "/ecos reject")
    harness.die()
    harness.rewrite("anna", HERE, f"{PLAN}\nMore words.")
    assert len(proposals(harness)) == 1
    assert len(proposals(close(harness, "DevTools#162"))) == 2


def test_an_open_proposal_follows_the_state() -> None:
    harness = close(linked())
    rest(harness)
    (both,) = proposals(close(harness, "DevTools#162"))
    assert both.count("now **closed**") == 2
    assert not proposals(reopen(reopen(harness), "DevTools#162"))


def test_an_update_stays_beside_another_draft_and_is_replaced_by_one_that_is_asked_for() -> None:
    harness = close(linked())
    rest(harness)
    say(harness, "/ecos docs --summary")
    harness.wait(HOUR)
    assert "## Summary" in approved(harness, "summary")
    assert "now **closed**" in proposals(harness)[0], "it is still open"
    say(harness, "/ecos docs --updates")
    assert "now **closed**" in approved(harness)
    assert len(proposals(harness)) == 2, "replaced updates are deleted"


@pytest.mark.parametrize("settings", [{"propose_updates": False}, {"adopted": []}])
def test_it_needs_adoption_and_can_be_turned_off(settings: dict[str, Any]) -> None:
    harness = close(linked(**settings))
    assert not proposals(harness)
    say(harness, "/ecos adopt")
    assert not proposals(harness), "what changed before is no news"


@pytest.mark.long
def test_a_repository_turns_it_off() -> None:
    harness = linked()
    harness.act(
        acts.WriteFile("anna", place(HERE).repo, ".github/ecos.yml", "propose_updates: false")
    )
    harness.wait(HOUR)
    assert not proposals(close(harness))


def test_what_an_import_finds_is_no_news() -> None:
    harness = linked()
    harness.act(acts.Uninstall("anna", "partner"))
    rest(harness)
    harness.rewrite("anna", "partner/Shop#5", "Blocks gerivdb/FLUENCE#20")
    harness.act(acts.Install("anna", "partner"))
    assert not proposals(harness)
    assert (THERE, "depends-on", "Shop#5") in harness.links()
    assert proposals(close(harness))


@pytest.mark.long
def test_it_waits_while_the_thread_is_muted() -> None:
    harness = linked()
    say(harness, "/ecos mute for 2h")
    assert not proposals(close(harness))
    harness.wait(2 * HOUR)
    assert len(proposals(harness)) == 1


def test_a_repository_that_is_hidden_later_leaves_section_and_thread() -> None:
    harness = close(linked())
    approved(harness)
    rest(reopen(harness))
    harness.act(acts.ChangeVisibility("anna", place(THERE).repo, Visibility.PRIVATE))
    assert not proposals(harness)
    assert "Network protocols" not in harness.text(HERE)


@pytest.mark.long
def test_it_is_proposed_once_wherever_the_replica_dies() -> None:
    calm = linked()
    first = len(calm.effects)
    rest(close(calm))
    for crash in range(first, len(calm.effects)):
        harness = close(linked(course=Course(crashes=frozenset({crash}))))
        harness.wait(HOUR // 4)
        assert len(proposals(harness)) == 1, crash


def test_the_real_plan_in_french() -> None:
    path = require_outside_data("ecosystem/wazaa-29.md")
    harness = linked(path.read_text(), language="fr")
    close(harness, work(harness, "Performance benchmarks: load testing"))
    section = approved(close(harness))
    assert "est maintenant **fermée**" in section
    assert "FLUENCE #20 (Network protocols)”" in section
    assert "Load testing multi-agents”. [FLUENCE#21]" in section
    say(harness, "/ecos docs --summary")
    assert "4 sur 7" in approved(harness, "summary")


def test_summary_and_changelog() -> None:
    harness = linked(propose_updates=False)
    say(harness, "/ecos docs --changelog")
    assert "Nothing to propose: no work" in harness.said(HERE)[-1]
    close(harness, work(harness, "Old work", HERE)).wait(2 * DAY)
    close(harness, work(harness, "Load testing of the agents", HERE))
    close(harness, work(harness, "A secret", HERE, "Vault"))
    say(harness, "Part of WAZAA#29", "WAZAA#30")
    rest(close(harness, "WAZAA#30"))
    for since, count in (("", 2), ("--since 1d", 1), ("--since 2020-01-01", 2)):
        say(harness, f"/ecos docs --changelog {since}")
        section = approved(harness, "changelog")
        assert section.count("\n- ") == count, "without hidden and unmerged work"
        assert "the agents”, for “Load testing of agents” (found by" in section
    say(harness, "/ecos docs --summary")
    section = approved(harness, "summary")
    assert "This issue is **blocked** (2 of 2 done). It waits for [DevTools#162]" in section
    assert all("2 of 2 done" in one for one in (section, *harness.shown(HERE)))
    say(harness, "/ecos docs --changelog --since 2025-02-30\n/ecos docs --summary --since 7d")
    assert "or a valid date as `YYYY-MM-DD`" in harness.said(HERE)[-1]
    assert "Unexpected argument: `--since`" in harness.said(HERE)[-1]
