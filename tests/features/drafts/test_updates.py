"""Updates across master issues, summaries and changelogs: from the change or the command to the section."""

import os
from pathlib import Path
from typing import Any

import pytest

from bot.features.drafts.table import OPEN
from bot.lab.sandbox import acts
from bot.text.section import section_in
from bot.vocabulary import DAY, HOUR, Visibility
from tests.replica.harness import Village, place, policy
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


def rest(village: Village) -> None:
    village.wait(HOUR // 12).flow()


def linked(plan: str = PLAN, course: Course | None = None, **settings: Any) -> Village:
    village = Village(course, policy=policy(master_issues=MASTERS, **settings))
    village.rewrite("anna", HERE, plan)
    village.rewrite("anna", THERE, "Feeds: WAZAA#29")
    village.flow().wait(2_000)
    return village


def close(village: Village, where: str = THERE) -> Village:
    village.act(acts.CloseIssue("anna", place(where).repo, place(where).number))
    return village


def reopen(village: Village, where: str = THERE) -> Village:
    village.act(acts.ReopenIssue("anna", place(where).repo, place(where).number))
    return village


def say(village: Village, text: str, where: str = HERE) -> None:
    village.say("anna", where, text)
    rest(village)


def work(village: Village, title: str, of: str = THERE, repo: str = "FLUENCE") -> str:
    opened = village.open("anna", repo, title, f"Part of {of}")
    rest(village)
    return opened


def proposals(village: Village, where: str = HERE) -> list[str]:
    rest(village)
    return [one.replace("\\", "") for one in village.said(where) if "ecos:section draft" in one]


def approved(village: Village, purpose: str = "updates") -> str:
    rest(village)
    say(village, "/ecos approve")
    found = section_in(village.text(HERE), purpose)
    assert found is not None
    return found.content.replace("\\", "").replace("<!-- -->", "")


def test_a_burst_becomes_one_section_and_nothing_comes_back() -> None:
    village = linked()
    say(village, "Depends on WAZAA#31", THERE)
    assert "**blocked**. It waits for [WAZAA#31]" in approved(village)
    close(village, "WAZAA#31").wait(50_000)
    close(village, "DevTools#162")
    section = approved(village)
    assert "now **open**. It was blocked." in section
    assert "says: “Uses: FLUENCE#20 (ask anna)”" in section
    assert "now **closed**. It was open.\n\n- This issue says: “Depends on DevTools#162”" in section
    assert len(proposals(village)) == 2
    assert len(proposals(village, THERE)) == 1, "WAZAA#29 is not blocked any more"
    say(village, "/ecos approve", THERE)
    assert len(proposals(village)) == 2
    assert not OPEN.of(village.state)


def test_nothing_is_proposed_if_nothing_changed_for_the_readers() -> None:
    village = linked(f"{PLAN}\nUses: Vault#7")
    work(village, "Still to do")
    say(village, "Depends on Vault#7", THERE)
    rest(close(village, "Vault#7"))
    rest(close(village, work(village, "Load testing of agents", repo="Vault")))
    rest(close(village, work(village, "A new logo")))
    close(village).wait(55_000)
    reopen(village).wait(HOUR)
    assert not village.said(HERE)
    assert "Withdraw" not in repr(village.payloads())


def test_work_that_the_text_speaks_of_is_reported_when_it_ends_and_begins_again() -> None:
    village = linked()
    work(village, "Still to do")
    close(village, load := work(village, "Load testing of agents"))
    assert "Not ticked here: “Load testing of agents”. [FLUENCE#22]" in approved(village)
    assert "is **open again**" in approved(reopen(village, load))


def test_an_update_leaves_out_what_is_unchanged_unless_nothing_else_is_asked_for() -> None:
    village = linked(f"{PLAN}- [ ] Retries of lost packets\n")
    work(village, "Still to do")
    load, retries = (
        work(village, one) for one in ("Load testing of agents", "Retries of lost packets")
    )
    assert "Load testing" in approved(close(village, load))

    section = approved(close(village, retries))
    assert [one in section for one in ("Retries", "Load testing", "DevTools")] == [
        True,
        False,
        False,
    ]

    say(village, "/ecos docs --updates")
    section = approved(village)
    assert all(one in section for one in ("Retries", "Load testing", "DevTools"))


def test_a_rejected_update_waits_for_another_change() -> None:
    village = close(linked())
    rest(village)
    say(village, "/ecos reject")
    village.die()
    village.rewrite("anna", HERE, f"{PLAN}\nMore words.")
    assert len(proposals(village)) == 1
    assert len(proposals(close(village, "DevTools#162"))) == 2


def test_an_open_proposal_follows_the_state() -> None:
    village = close(linked())
    rest(village)
    (both,) = proposals(close(village, "DevTools#162"))
    assert both.count("now **closed**") == 2
    assert not proposals(reopen(reopen(village), "DevTools#162"))


def test_an_update_stays_beside_another_draft_and_is_replaced_by_one_that_is_asked_for() -> None:
    village = close(linked())
    rest(village)
    say(village, "/ecos docs --summary")
    village.wait(HOUR)
    assert "## Summary" in approved(village, "summary")
    assert "now **closed**" in proposals(village)[0], "it is still open"
    say(village, "/ecos docs --updates")
    assert "now **closed**" in approved(village)
    assert len(proposals(village)) == 2, "replaced updates are deleted"


@pytest.mark.parametrize("settings", [{"propose_updates": False}, {"adopted": []}])
def test_it_needs_adoption_and_can_be_turned_off(settings: dict[str, Any]) -> None:
    village = close(linked(**settings))
    assert not proposals(village)
    say(village, "/ecos adopt")
    assert not proposals(village), "what changed before is no news"


@pytest.mark.long
def test_a_repository_turns_it_off() -> None:
    village = linked()
    village.act(
        acts.WriteFile("anna", place(HERE).repo, ".github/ecos.yml", "propose_updates: false")
    )
    village.wait(HOUR)
    assert not proposals(close(village))


def test_what_an_import_finds_is_no_news() -> None:
    village = linked()
    village.act(acts.Uninstall("anna", "partner"))
    rest(village)
    village.rewrite("anna", "partner/Shop#5", "Blocks gerivdb/FLUENCE#20")
    village.act(acts.Install("anna", "partner"))
    assert not proposals(village)
    assert (THERE, "depends-on", "Shop#5") in village.links()
    assert proposals(close(village))


@pytest.mark.long
def test_it_waits_while_the_thread_is_muted() -> None:
    village = linked()
    say(village, "/ecos mute for 2h")
    assert not proposals(close(village))
    village.wait(2 * HOUR)
    assert len(proposals(village)) == 1


def test_a_repository_that_is_hidden_later_leaves_section_and_thread() -> None:
    village = close(linked())
    approved(village)
    rest(reopen(village))
    village.act(acts.ChangeVisibility("anna", place(THERE).repo, Visibility.PRIVATE))
    assert not proposals(village)
    assert "Network protocols" not in village.text(HERE)


@pytest.mark.long
def test_it_is_proposed_once_wherever_the_replica_dies() -> None:
    calm = linked()
    first = len(calm.effects)
    rest(close(calm))
    for crash in range(first, len(calm.effects)):
        village = close(linked(course=Course(crashes=frozenset({crash}))))
        village.wait(HOUR // 4)
        assert len(proposals(village)) == 1, crash


def test_the_real_plan_in_french() -> None:
    path = Path(os.environ.get("ECOS_CONFORMANCE_DATA", "")) / "ecosystem/wazaa-29.md"
    if not path.exists():
        pytest.skip("ECOS_CONFORMANCE_DATA is not set")
    village = linked(path.read_text(), language="fr")
    close(village, work(village, "Performance benchmarks: load testing"))
    section = approved(close(village))
    assert "est maintenant **fermée**" in section
    assert "FLUENCE #20 (Network protocols)”" in section
    assert "Load testing multi-agents”. [FLUENCE#21]" in section
    say(village, "/ecos docs --summary")
    assert "4 sur 7" in approved(village, "summary")


def test_summary_and_changelog() -> None:
    village = linked(propose_updates=False)
    say(village, "/ecos docs --changelog")
    assert "Nothing to propose: no work" in village.said(HERE)[-1]
    close(village, work(village, "Old work", HERE)).wait(2 * DAY)
    close(village, work(village, "Load testing of the agents", HERE))
    close(village, work(village, "A secret", HERE, "Vault"))
    say(village, "Part of WAZAA#29", "WAZAA#30")
    rest(close(village, "WAZAA#30"))
    for since, count in (("", 2), ("--since 1d", 1), ("--since 2020-01-01", 2)):
        say(village, f"/ecos docs --changelog {since}")
        section = approved(village, "changelog")
        assert section.count("\n- ") == count, "without hidden and unmerged work"
        assert "the agents”, for “Load testing of agents” (found by" in section
    say(village, "/ecos docs --summary")
    section = approved(village, "summary")
    assert "This issue is **blocked** (2 of 3 done). It waits for [DevTools#162]" in section
    assert all("2 of 3 done" in one for one in (section, *village.shown(HERE)))
    say(village, "/ecos docs --changelog --since 2025-02-30\n/ecos docs --summary --since 7d")
    assert "or a valid date as `YYYY-MM-DD`" in village.said(HERE)[-1]
    assert "Unexpected argument: `--since`" in village.said(HERE)[-1]
