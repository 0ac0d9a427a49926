"""Who installs ecos is not surprised: until it is adopted it observes, answers who asks, and writes one comment."""

import pytest

from bot.features.adoption.facts import ADOPTED
from bot.features.adoption.texts import AdoptionConfirmed
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.change import Effect
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.simulation import event_loop
from bot.orchestrator.runtime import context
from bot.record import codec
from bot.record.inbound import OperatorSpoke
from bot.record.payload import Failed, Received
from bot.vocabulary import HOUR, RepoName, Visibility
from tests.conftest import LONG
from tests.features.native.test_native import native
from tests.replica.harness import Place, ReplicaHarness, place, policy
from tests.replica.virtual import Course

MASTERS = ["gerivdb/Nowhere#1", "gerivdb/ECOYSTEM#236", "gerivdb/WAZAA#29", "partner/Shop#5"]
FIRST = "ECOYSTEM#236"
PROPOSAL = "**ecos only observes here**"


def installed(course: Course | None = None) -> ReplicaHarness:
    """An evening at which people go on as before."""
    harness = ReplicaHarness(course, policy=policy(adopted=[], master_issues=MASTERS))
    harness.flow()
    harness.say("anna", "WAZAA#30", "Depends on #31\n\nPart of #29")
    harness.say("tom", FIRST, "Uses WAZAA#29 and partner/Shop#5")
    harness.flow()
    return harness


def adopted(course: Course | None = None) -> ReplicaHarness:
    harness = installed(course)
    harness.say("anna", "WAZAA#31", "/ecos adopt")
    harness.flow()
    return harness


def written(harness: ReplicaHarness) -> list[tuple[str, int | None]]:
    """What ecos made, not counting how often it went over it."""
    return [(deed.kind, deed.number) for deed in _own(harness) if deed.kind != "comment-edited"]


def _own(harness: ReplicaHarness) -> list[Effect]:
    return [deed for deed in harness.deeds() if deed.by == "ecos[bot]"]


def picture(harness: ReplicaHarness) -> list[object]:
    places: tuple[Place, ...] = (FIRST, "WAZAA#29", "WAZAA#30", "WAZAA#31", "partner/Shop#5")
    return [(harness.shown(one), harness.labels(one), len(harness.said(one))) for one in places]


def test_with_many_links_the_proposal_is_rendered_in_a_thread(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    expected = picture(installed())
    monkeypatch.setattr(context, "MANY_LINKS", 0)
    harness = installed()
    assert picture(harness) == expected

    monkeypatch.setattr(event_loop, "THREAD", 5.0)
    harness.wait(HOUR)
    harness.say("tom", FIRST, "Uses WAZAA#31")
    harness.wait(4_000)
    harness.act(acts.ChangeVisibility("anna", place("WAZAA#29").repo, Visibility.PRIVATE))
    for _ in range(100):
        assert "issues/31" not in "".join(harness.shown(FIRST)), "it was hidden while rendering"
        harness.wait(200)
    assert "WAZAA" not in "".join(harness.shown(FIRST))


def test_a_slow_text_that_github_refuses_is_not_rendered_after_each_change(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(context, "MANY_LINKS", 0)
    harness = planned(Rule(Status(404), "*", "/issues/29/comments$", times=100))
    harness.flow()
    harness.wait(HOUR)
    before = harness.state.applied
    for nth in range(8):
        harness.act(acts.EditIssue("anna", place("FLUENCE#20").repo, 20, f"Title {nth}"))
        harness.wait(1_000)
    harness.wait(HOUR)
    ends = [codec.decode(one.entry) for one in harness.history.read(before)]
    assert sum(isinstance(one, Failed) for one in ends) == 2, "for the first change and the last"


def test_it_writes_one_comment_in_the_first_master_issue_that_it_reaches() -> None:
    harness = installed()

    assert written(harness) == [("comment-created", 236)]
    (text,) = harness.shown(FIRST)
    assert PROPOSAL in text
    assert "roll-ups: 2 ([ECOYSTEM\\#236]" in text
    assert "with the label `blocked`: 1" in text
    assert "Shop" not in text.partition(PROPOSAL)[2], (
        "another owner is another installation, and adopts by itself"
    )


def planned(*faults: Rule) -> ReplicaHarness:
    """A plan with two parts, one of them private, from before ecos was installed."""
    before = ReplicaHarness()
    for part in ("FLUENCE#20", "Vault#7"):
        before.say("anna", part, "Part of WAZAA#29")
    return ReplicaHarness(
        plan=FaultPlan(rules=faults), policy=policy(adopted=[]), store=before.world.store
    )


def test_the_comment_waits_for_an_import_that_is_interrupted() -> None:
    harness = planned(Rule(Status(502), "GET", "/FLUENCE/issues/comments$", times=8))
    harness.flow()

    (first,) = _own(harness)
    assert "0 of 1 done" in first.content
    assert "Network protocols" in first.content
    assert "Vault" not in first.content


@pytest.mark.parametrize(
    ("status", "minutes"), [(404, 5), pytest.param(502, 130, marks=pytest.mark.long)]
)
def test_an_import_that_never_ends_does_not_withhold_it(status: int, minutes: int) -> None:
    harness = planned(Rule(Status(status), "GET", "/FLUENCE/issues/comments$", times=1_000))
    harness.wait(minutes * 60_000)

    assert harness.state.imports
    assert PROPOSAL in harness.shown("WAZAA#29")[0]


def test_it_is_written_anew_when_what_it_showed_is_hidden() -> None:
    harness = planned()
    harness.flow()
    harness.act(acts.ChangeVisibility("anna", place("FLUENCE#20").repo, Visibility.PRIVATE))
    harness.flow()

    assert [kind for kind, _ in written(harness)] == [
        "comment-created",
        "comment-deleted",
        "comment-created",
    ]
    assert "FLUENCE" not in harness.shown("WAZAA#29")[0]


def test_it_follows_what_changes_through_other_items_and_not_the_date() -> None:
    harness = planned()
    harness.say("anna", "FLUENCE#20", "Depends on DevTools#162")
    harness.flow()
    assert "1 waiting · 1 ready" in harness.shown("WAZAA#29")[0]
    harness.say("anna", "DevTools#162", "/ecos claim")
    harness.flow()
    assert "0 ready" in harness.shown("WAZAA#29")[0]

    edits = len(_own(harness))
    harness.wait(25 * 3_600_000)
    harness.die()
    harness.flow()
    assert len(_own(harness)) == edits


def test_the_proposal_counts_the_relations_that_adopting_makes() -> None:
    harness = installed()
    for where, text in [
        ("WAZAA#31", "Part of #29\n\nDepends on FLUENCE#20"),
        ("FLUENCE#20", "Part of WAZAA#29\n\nPart of DevTools#162"),
        ("Extension#1", "Depends on DevTools#162"),
        ("DevTools#162", "Depends on FLUENCE#20"),
        ("FLUENCE#20", "Depends on DevTools#162"),
        ("Vault#7", "Part of WAZAA#29"),
        ("WAZAA#31", "Depends on partner/Shop#5"),
    ]:
        harness.say("anna", where, text)
    harness.say("rita", "WAZAA#29", "Depends on DevTools#162")
    harness.say("anna", "Vault#7", f"Depends on {harness.open('anna', 'Vault', 'Secret')}")
    harness.act(acts.AddSubIssue("anna", RepoName("gerivdb", "WAZAA"), 29, place(FIRST)))
    harness.say("anna", "WAZAA#29", f"Part of {FIRST}\n\nPart of DevTools#162")
    harness.flow()

    (text,) = harness.shown(FIRST)
    # neither the cycle, nor what is hidden or another owner's, nor a second parent, nor what rita may not say
    assert "sub-issues on GitHub: 2 · dependencies on GitHub: 2" in text
    before = len(native(harness))
    harness.say("anna", "WAZAA#31", "/ecos adopt")
    harness.flow()
    harness.wait(10 * 60_000)
    assert len(native(harness)) - before == 4 + 1, (
        "those that were counted, and the one in the Vault"
    )


def test_it_answers_whoever_asks() -> None:
    harness = installed()
    asked = harness.say("rita", "WAZAA#29", "/ecos status")
    harness.flow()

    assert len(harness.said("WAZAA#29")) == 1
    assert sorted(harness.reactions(asked)) == ["eyes", "rocket"]


@pytest.mark.parametrize("adopted_by", [(), ("GeriVDB",)], ids=["nobody", "the policy"])
def test_without_master_issues_there_is_nothing_to_propose(adopted_by: tuple[str, ...]) -> None:
    harness = ReplicaHarness(policy=policy(adopted=list(adopted_by), master_issues=[]))
    harness.say("anna", "WAZAA#30", "Depends on #31")
    harness.flow()

    labelled = harness.labels("WAZAA#30") == ["blocked"]
    assert labelled is bool(adopted_by)
    kept = [("check-created", 30), ("label-added", 30)]
    assert written(harness) == (kept if labelled else [])


def test_without_a_policy_it_observes_until_somebody_adopts_it() -> None:
    harness = ReplicaHarness(policy=None)
    harness.say("anna", "WAZAA#30", "Depends on #31")
    harness.flow()
    assert written(harness) == []

    harness.say("anna", "WAZAA#30", "/ecos adopt")
    harness.flow()
    assert set(ADOPTED.of(harness.state)) == set(harness.state.installations)
    (said,) = harness.said("WAZAA#30")
    assert said.startswith("From now on")


def test_who_may_not_maintain_adopts_nothing() -> None:
    harness = installed()
    harness.say("tom", "WAZAA#31", "/ecos adopt")
    harness.flow()

    (said,) = harness.said("WAZAA#31")
    assert "needs maintain rights" in said
    assert not ADOPTED.of(harness.state)
    assert harness.labels("WAZAA#30") == []


def test_adopted_it_shows_all_that_it_had_found_and_the_proposal_becomes_a_roll_up() -> None:
    harness = installed()
    (proposal,) = harness.own_comments(FIRST)
    harness.say("anna", "WAZAA#31", "/ecos adopt")
    harness.flow()

    assert [one.id for one in harness.own_comments(FIRST)] == [proposal.id]
    roll_up, _, _ = proposal.body.partition("\n\n---\n")
    assert roll_up.startswith("**Progress of [ECOYSTEM")
    assert harness.shown(FIRST)[0].startswith(f"{roll_up}\n\n<sub>")
    assert harness.shown("WAZAA#29")[0].startswith("**Progress of [WAZAA")
    assert harness.labels("WAZAA#30") == ["blocked"]


def test_another_owner_is_not_adopted_along_and_gets_the_next_proposal() -> None:
    harness = adopted()
    assert PROPOSAL in harness.shown("partner/Shop#5")[0]

    harness.say("anna", "partner/Shop#5", "/ecos adopt")
    harness.flow()
    assert PROPOSAL not in harness.shown("partner/Shop#5")[0]


def test_the_terminal_adopts_for_all_owners() -> None:
    harness = installed()
    harness.propose(Received(OperatorSpoke("root", ("adopt",))), "terminal:1")
    harness.flow()

    assert harness.told["terminal:1"] == (AdoptionConfirmed(news=True),)
    assert set(ADOPTED.of(harness.state)) == set(harness.state.installations)
    assert harness.shown("WAZAA#29")[0].startswith("**Progress of [")


@pytest.mark.long
def test_a_crash_before_any_effect_does_not_keep_it_from_being_adopted() -> None:
    calm, effects = picture(adopted()), len(adopted().effects)
    before = len(installed().effects)
    for nth in range(before, effects, 1 if LONG else 10):
        assert picture(adopted(Course(crashes=frozenset({nth})))) == calm, f"before effect {nth}"


def test_the_proposal_moves_to_a_master_issue_that_comes_within_reach_before_it() -> None:
    harness = ReplicaHarness(
        policy=policy(adopted=[], master_issues=["gerivdb/Late#1", "gerivdb/WAZAA#29"])
    )
    harness.flow()
    assert PROPOSAL in harness.shown("WAZAA#29")[0]

    harness.act(acts.RenameRepository("anna", RepoName("gerivdb", "Extension"), "Late"))
    harness.flow()
    assert PROPOSAL in harness.shown("Late#1")[0]
    assert harness.shown("WAZAA#29") == []


def test_only_ten_roll_ups_are_named() -> None:
    harness = ReplicaHarness(policy=policy(adopted=[]))
    harness.flow()
    masters = [harness.open("anna", "WAZAA", f"Plan {nth}", "See #31") for nth in range(13)]
    harness.policy = policy(adopted=[], master_issues=[f"gerivdb/{one}" for one in masters])
    harness.die()
    harness.flow()

    (text,) = harness.shown(masters[0])
    assert text.partition(PROPOSAL)[2].count("](https://") == 10
    assert "roll-ups: 13 (" in text
    assert "and 3 more)" in text
