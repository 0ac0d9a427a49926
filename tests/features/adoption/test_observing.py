"""Who installs ecos is not surprised: until it is adopted it observes, answers who asks, and writes one comment."""

import pytest

from bot.features.adoption.facts import ADOPTED
from bot.features.adoption.texts import AdoptionConfirmed
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.change import Effect
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.record.inbound import OperatorSpoke
from bot.record.payload import Received
from bot.vocabulary import RepoName, Visibility
from tests.conftest import LONG
from tests.features.native.test_native import native
from tests.replica.harness import Place, Village, place, policy
from tests.replica.virtual import Course

MASTERS = ["gerivdb/Nowhere#1", "gerivdb/ECOYSTEM#236", "gerivdb/WAZAA#29", "partner/Shop#5"]
FIRST = "ECOYSTEM#236"
PROPOSAL = "**ecos only observes here**"


def installed(course: Course | None = None) -> Village:
    """An evening at which people go on as before."""
    village = Village(course, policy=policy(adopted=[], master_issues=MASTERS))
    village.flow()
    village.say("anna", "WAZAA#30", "Depends on #31\n\nPart of #29")
    village.say("tom", FIRST, "Uses WAZAA#29 and partner/Shop#5")
    village.flow()
    return village


def adopted(course: Course | None = None) -> Village:
    village = installed(course)
    village.say("anna", "WAZAA#31", "/ecos adopt")
    village.flow()
    return village


def written(village: Village) -> list[tuple[str, int | None]]:
    """What ecos made, not counting how often it went over it."""
    return [(deed.kind, deed.number) for deed in _own(village) if deed.kind != "comment-edited"]


def _own(village: Village) -> list[Effect]:
    return [deed for deed in village.deeds() if deed.by == "ecos[bot]"]


def picture(village: Village) -> list[object]:
    places: tuple[Place, ...] = (FIRST, "WAZAA#29", "WAZAA#30", "WAZAA#31", "partner/Shop#5")
    return [(village.shown(one), village.labels(one), len(village.said(one))) for one in places]


def test_it_writes_one_comment_in_the_first_master_issue_that_it_reaches() -> None:
    village = installed()

    assert written(village) == [("comment-created", 236)]
    (text,) = village.shown(FIRST)
    assert PROPOSAL in text
    assert "roll-ups: 2 ([ECOYSTEM\\#236]" in text
    assert "with the label `blocked`: 1" in text
    assert "Shop" not in text.partition(PROPOSAL)[2], (
        "another owner is another installation, and adopts by itself"
    )


def planned(*faults: Rule) -> Village:
    """A plan with two parts, one of them private, from before ecos was installed."""
    before = Village()
    for part in ("FLUENCE#20", "Vault#7"):
        before.say("anna", part, "Part of WAZAA#29")
    return Village(
        plan=FaultPlan(rules=faults), policy=policy(adopted=[]), store=before.world.store
    )


def test_the_comment_waits_for_an_import_that_is_interrupted() -> None:
    village = planned(Rule(Status(502), "GET", "/FLUENCE/issues/comments$", times=8))
    village.flow()

    (first,) = _own(village)
    assert "0 of 1 done" in first.content
    assert "Network protocols" in first.content
    assert "Vault" not in first.content


@pytest.mark.parametrize(
    ("status", "minutes"), [(404, 5), pytest.param(502, 130, marks=pytest.mark.long)]
)
def test_an_import_that_never_ends_does_not_withhold_it(status: int, minutes: int) -> None:
    village = planned(Rule(Status(status), "GET", "/FLUENCE/issues/comments$", times=1_000))
    village.wait(minutes * 60_000)

    assert village.state.imports
    assert PROPOSAL in village.shown("WAZAA#29")[0]


def test_it_is_written_anew_when_what_it_showed_is_hidden() -> None:
    village = planned()
    village.flow()
    village.act(acts.ChangeVisibility("anna", place("FLUENCE#20").repo, Visibility.PRIVATE))
    village.flow()

    assert [kind for kind, _ in written(village)] == [
        "comment-created",
        "comment-deleted",
        "comment-created",
    ]
    assert "FLUENCE" not in village.shown("WAZAA#29")[0]


def test_it_follows_what_changes_through_other_items_and_not_the_date() -> None:
    village = planned()
    village.say("anna", "FLUENCE#20", "Depends on DevTools#162")
    village.flow()
    assert "1 waiting · 1 ready" in village.shown("WAZAA#29")[0]
    village.say("anna", "DevTools#162", "/ecos claim")
    village.flow()
    assert "0 ready" in village.shown("WAZAA#29")[0]

    edits = len(_own(village))
    village.wait(25 * 3_600_000)
    village.die()
    village.flow()
    assert len(_own(village)) == edits


def test_the_proposal_counts_the_relations_that_adopting_makes() -> None:
    village = installed()
    for where, text in [
        ("WAZAA#31", "Part of #29\n\nDepends on FLUENCE#20"),
        ("FLUENCE#20", "Part of WAZAA#29\n\nPart of DevTools#162"),
        ("Extension#1", "Depends on DevTools#162"),
        ("DevTools#162", "Depends on FLUENCE#20"),
        ("FLUENCE#20", "Depends on DevTools#162"),
        ("Vault#7", "Part of WAZAA#29"),
        ("WAZAA#31", "Depends on partner/Shop#5"),
    ]:
        village.say("anna", where, text)
    village.say("rita", "WAZAA#29", "Depends on DevTools#162")
    village.say("anna", "Vault#7", f"Depends on {village.open('anna', 'Vault', 'Secret')}")
    village.act(acts.AddSubIssue("anna", RepoName("gerivdb", "WAZAA"), 29, place(FIRST)))
    village.say("anna", "WAZAA#29", f"Part of {FIRST}\n\nPart of DevTools#162")
    village.flow()

    (text,) = village.shown(FIRST)
    # neither the circle, nor what is hidden or another owner's, nor a second parent, nor what rita may not say
    assert "sub-issues on GitHub: 2 · dependencies on GitHub: 2" in text
    before = len(native(village))
    village.say("anna", "WAZAA#31", "/ecos adopt")
    village.flow()
    village.wait(10 * 60_000)
    assert len(native(village)) - before == 4 + 1, (
        "those that were counted, and the one in the Vault"
    )


def test_it_answers_whoever_asks() -> None:
    village = installed()
    asked = village.say("rita", "WAZAA#29", "/ecos status")
    village.flow()

    assert len(village.said("WAZAA#29")) == 1
    assert sorted(village.reactions(asked)) == ["eyes", "rocket"]


@pytest.mark.parametrize("adopted_by", [(), ("GeriVDB",)], ids=["nobody", "the policy"])
def test_without_master_issues_there_is_nothing_to_propose(adopted_by: tuple[str, ...]) -> None:
    village = Village(policy=policy(adopted=list(adopted_by), master_issues=[]))
    village.say("anna", "WAZAA#30", "Depends on #31")
    village.flow()

    labelled = village.labels("WAZAA#30") == ["blocked"]
    assert labelled is bool(adopted_by)
    kept = [("check-created", 30), ("label-added", 30)]
    assert written(village) == (kept if labelled else [])


def test_without_a_policy_it_observes_until_somebody_adopts_it() -> None:
    village = Village(policy=None)
    village.say("anna", "WAZAA#30", "Depends on #31")
    village.flow()
    assert written(village) == []

    village.say("anna", "WAZAA#30", "/ecos adopt")
    village.flow()
    assert set(ADOPTED.of(village.state)) == set(village.state.installations)
    (said,) = village.said("WAZAA#30")
    assert said.startswith("From now on")


def test_who_may_not_maintain_adopts_nothing() -> None:
    village = installed()
    village.say("tom", "WAZAA#31", "/ecos adopt")
    village.flow()

    (said,) = village.said("WAZAA#31")
    assert "needs maintain rights" in said
    assert not ADOPTED.of(village.state)
    assert village.labels("WAZAA#30") == []


def test_adopted_it_shows_all_that_it_had_found_and_the_proposal_becomes_a_roll_up() -> None:
    village = installed()
    (proposal,) = village.own_comments(FIRST)
    village.say("anna", "WAZAA#31", "/ecos adopt")
    village.flow()

    assert [one.id for one in village.own_comments(FIRST)] == [proposal.id]
    roll_up, _, _ = proposal.body.partition("\n\n---\n")
    assert roll_up.startswith("**Progress of [ECOYSTEM")
    assert village.shown(FIRST)[0].startswith(f"{roll_up}\n\n<sub>")
    assert village.shown("WAZAA#29")[0].startswith("**Progress of [WAZAA")
    assert village.labels("WAZAA#30") == ["blocked"]


def test_another_owner_is_not_adopted_along_and_gets_the_next_proposal() -> None:
    village = adopted()
    assert PROPOSAL in village.shown("partner/Shop#5")[0]

    village.say("anna", "partner/Shop#5", "/ecos adopt")
    village.flow()
    assert PROPOSAL not in village.shown("partner/Shop#5")[0]


def test_the_terminal_adopts_for_all_owners() -> None:
    village = installed()
    village.propose(Received(OperatorSpoke("root", ("adopt",))), "terminal:1")
    village.flow()

    assert village.told["terminal:1"] == (AdoptionConfirmed(news=True),)
    assert set(ADOPTED.of(village.state)) == set(village.state.installations)
    assert village.shown("WAZAA#29")[0].startswith("**Progress of [")


def test_a_crash_before_any_effect_does_not_keep_it_from_being_adopted() -> None:
    calm, effects = picture(adopted()), len(adopted().effects)
    before = len(installed().effects)
    for nth in range(before, effects, 1 if LONG else 10):
        assert picture(adopted(Course(crashes=frozenset({nth})))) == calm, f"before effect {nth}"


def test_the_proposal_moves_to_a_master_issue_that_comes_within_reach_before_it() -> None:
    village = Village(
        policy=policy(adopted=[], master_issues=["gerivdb/Late#1", "gerivdb/WAZAA#29"])
    )
    village.flow()
    assert PROPOSAL in village.shown("WAZAA#29")[0]

    village.act(acts.RenameRepository("anna", RepoName("gerivdb", "Extension"), "Late"))
    village.flow()
    assert PROPOSAL in village.shown("Late#1")[0]
    assert village.shown("WAZAA#29") == []


def test_only_ten_roll_ups_are_named() -> None:
    village = Village(policy=policy(adopted=[]))
    village.flow()
    masters = [village.open("anna", "WAZAA", f"Plan {nth}", "See #31") for nth in range(13)]
    village.policy = policy(adopted=[], master_issues=[f"gerivdb/{one}" for one in masters])
    village.die()
    village.flow()

    (text,) = village.shown(masters[0])
    assert text.partition(PROPOSAL)[2].count("](https://") == 10
    assert "roll-ups: 13 (" in text
    assert "and 3 more)" in text
