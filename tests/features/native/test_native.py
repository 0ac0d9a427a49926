"""GitHub's own relations: a person's is a link, a typed link is mirrored, nobody takes away what another made."""

from typing import Any

import pytest

from bot.features.native import wanted
from bot.features.native.facts import Mirror, MirrorEnded
from bot.github.port import Call
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan, LateWrite, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.decide import relation_recheck
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link, MirrorEnd
from bot.record.message import WhyShown
from bot.record.payload import Decided, Done, Failed
from bot.vocabulary import CommentId, Duration, Relation, Visibility
from tests.conftest import LONG
from tests.replica.harness import ReplicaHarness, place, policy
from tests.replica.virtual import Course

PART, WAITS = "part-of", "depends-on"
PLAN, CHORE, ECO, FLUENCE = "WAZAA#29", "WAZAA#31", "ECOYSTEM#236", "FLUENCE#20"
SHOP = "partner/Shop#5"
EITHER = pytest.mark.parametrize("relation", [PART, WAITS])
WORDS = {PART: "Part of", WAITS: "Depends on"}


def settled(course: Course | None = None, plan: FaultPlan = NO_FAULTS) -> ReplicaHarness:
    return ReplicaHarness(course, plan).flow()


def relate(
    harness: ReplicaHarness, relation: str, first: str, second: str, by: str = "anna"
) -> None:
    """By hand, on GitHub itself."""
    ref, other = place(first), place(second)
    make = acts.AddSubIssue if relation == PART else acts.Block
    harness.act(make(by, ref.repo, ref.number, other))
    later(harness)


def unrelate(
    harness: ReplicaHarness, relation: str, first: str, second: str, by: str = "anna"
) -> None:
    ref, other = place(first), place(second)
    take = acts.RemoveSubIssue if relation == PART else acts.Unblock
    harness.act(take(by, ref.repo, ref.number, other))
    later(harness)


def later(harness: ReplicaHarness) -> None:
    harness.flow()
    harness.wait(2_000)


def says(harness: ReplicaHarness, where: str, text: str, by: str = "anna") -> int:
    comment = harness.say(by, where, text)
    later(harness)
    return comment


def native(harness: ReplicaHarness) -> set[tuple[str, str, str]]:
    """What GitHub itself shows."""
    known = harness.world.store.relations
    parts = {(child, PART, parent) for child, parent in known.parents.items()}
    waits = {(one, WAITS, on) for one, every in known.blockers.items() for on in every}
    return {
        (harness.written(first), said, harness.written(second))
        for first, said, second in parts | waits
    }


def ends(harness: ReplicaHarness) -> list[MirrorEnd]:
    done = (one for one in harness.payloads() if isinstance(one, Done))
    return [ended.end for one in done for ended in one.details.get_all(MirrorEnded)]


def link(harness: ReplicaHarness, first: str, relation: str, second: str) -> Link:
    return Link(harness.id(first), Relation(relation), harness.id(second))


def why(harness: ReplicaHarness, where: str) -> str:
    """What the terminal is told."""
    audience = Audience(harness.state, harness.history.get_text, "")
    return replies.render_reply((WhyShown(harness.id(where)),), audience)


def mirrors(harness: ReplicaHarness) -> list[Link]:
    decided = (one for one in harness.payloads() if isinstance(one, Decided))
    return [do.link for one in decided for do in one.actions if isinstance(do, Mirror)]


@EITHER
def test_what_a_person_relates_on_github_is_a_link_until_it_is_taken_away(relation: str) -> None:
    harness = settled()
    relate(harness, relation, CHORE, PLAN)

    assert harness.links() == {(CHORE, relation, PLAN)}
    assert not ends(harness), "it is there already"
    (shown,) = harness.shown(PLAN)
    assert "WAZAA\\#31" in shown
    says(harness, CHORE, "/ecos why")
    assert "on GitHub" in harness.said(CHORE)[-1]
    unrelate(harness, relation, CHORE, PLAN)
    assert harness.links(confirmed=False) == set()
    assert harness.shown(PLAN) == []


def test_one_who_waits_on_github_is_labelled_as_blocked() -> None:
    harness = settled()
    relate(harness, WAITS, CHORE, FLUENCE)
    assert harness.labels(CHORE) == ["blocked"]
    unrelate(harness, WAITS, CHORE, FLUENCE)

    assert harness.labels(CHORE) == []


def test_what_a_bot_relates_proves_nothing() -> None:
    harness = settled()
    relate(harness, WAITS, CHORE, PLAN, by="renobot")

    assert harness.links(confirmed=False) == set()


@EITHER
def test_typed_words_are_mirrored_and_go_with_the_words(relation: str) -> None:
    harness = settled()
    comment = says(harness, CHORE, f"{WORDS[relation]} {FLUENCE}")
    assert native(harness) == {(CHORE, relation, FLUENCE)}
    assert ends(harness) == [MirrorEnd.MADE]
    assert harness.links() == {(CHORE, relation, FLUENCE)}
    harness.edit("anna", harness.world.store.comments[comment].id, "Nothing.")  # type: ignore[index]
    later(harness)

    assert native(harness) == set()
    assert ends(harness) == [MirrorEnd.MADE, MirrorEnd.GONE]
    assert harness.links(confirmed=False) == set()


@pytest.mark.parametrize(
    ("where", "words", "by"),
    [
        (CHORE, f"See {FLUENCE}", "anna"),
        (CHORE, f"Uses {FLUENCE}", "anna"),
        (CHORE, f"Depends on {FLUENCE}", "rita"),
        ("WAZAA#30", f"Depends on {FLUENCE}", "anna"),
        (CHORE, "Depends on #30", "anna"),
        (CHORE, "Depends on partner/Shop#5", "anna"),
        ("Vault#7", f"Depends on {FLUENCE}", "anna"),
        ("Inner#3", f"Part of {FLUENCE}", "anna"),
    ],
    ids=[
        *("a mention", "another relation", "below triage", "of a pull request"),
        *("on a pull request", "another owner", "private", "internal"),
    ],
)
def test_what_is_not_mirrored(where: str, words: str, by: str) -> None:
    harness = settled()
    says(harness, where, words, by)

    assert harness.links(confirmed=False)
    assert native(harness) == set()
    assert not mirrors(harness)


def test_without_the_look_at_who_may_know_a_hidden_issue_would_be_named(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(wanted, "may_readers_know", lambda *_: True)
    harness = settled()
    says(harness, "Vault#7", f"Depends on {FLUENCE}")

    assert native(harness)


def test_what_becomes_hidden_is_taken_back_until_it_can_be_seen_again() -> None:
    harness, repo = settled(), place(FLUENCE).repo
    says(harness, CHORE, f"Depends on {FLUENCE}")
    harness.act(acts.ChangeVisibility("anna", repo, Visibility.PRIVATE))
    later(harness)
    assert native(harness) == set()
    harness.act(acts.ChangeVisibility("anna", repo, Visibility.PUBLIC))
    later(harness)

    assert native(harness) == {(CHORE, WAITS, FLUENCE)}


@EITHER
def test_an_unlink_takes_away_what_ecos_made(relation: str) -> None:
    harness = settled()
    says(harness, CHORE, f"{WORDS[relation]} {FLUENCE}")
    says(harness, CHORE, f"/ecos unlink {FLUENCE}")

    assert native(harness) == set()


@EITHER
def test_an_unlink_leaves_what_a_person_made(relation: str) -> None:
    harness = settled()
    relate(harness, relation, CHORE, FLUENCE)
    says(harness, CHORE, f"{WORDS[relation]} {FLUENCE}")
    says(harness, CHORE, f"/ecos unlink {FLUENCE}")

    assert native(harness) == {(CHORE, relation, FLUENCE)}
    assert harness.links() == {(CHORE, relation, FLUENCE)}, "and it counts"
    assert "on GitHub" in harness.said(CHORE)[-1]
    unrelate(harness, relation, CHORE, FLUENCE)
    later(harness)
    assert harness.links(confirmed=False) == set(), "the words do not count any more"


@EITHER
def test_what_was_there_when_ecos_came_is_not_its_own(relation: str) -> None:
    harness = settled()
    relate(harness, relation, CHORE, PLAN, by="renobot")
    says(harness, CHORE, f"{WORDS[relation]} {PLAN}")
    says(harness, CHORE, f"/ecos unlink {PLAN}")

    assert ends(harness) == [MirrorEnd.THEIRS]
    assert native(harness) == {(CHORE, relation, PLAN)}
    assert "on GitHub" in harness.said(CHORE)[-1]


@EITHER
def test_what_a_person_takes_away_stays_away_until_the_text_changes(relation: str) -> None:
    harness = settled()
    comment = harness.say("anna", CHORE, f"{WORDS[relation]} {FLUENCE}")
    later(harness)
    unrelate(harness, relation, CHORE, FLUENCE)
    says(harness, CHORE, "Something else.")
    harness.act(acts.CloseIssue("anna", place(FLUENCE).repo, 20))
    later(harness)
    assert native(harness) == set()
    assert harness.links() == {(CHORE, relation, FLUENCE)}, "the words still say so"
    harness.edit("anna", comment, f"Really!\n\n{WORDS[relation]} {FLUENCE}")
    later(harness)

    assert native(harness) == {(CHORE, relation, FLUENCE)}


def test_a_command_brings_back_what_a_person_took_away() -> None:
    harness = settled()
    says(harness, CHORE, f"/ecos link {FLUENCE} as part of")
    unrelate(harness, PART, CHORE, FLUENCE)
    assert native(harness) == set()
    says(harness, CHORE, f"/ecos link {FLUENCE} as part of")

    assert native(harness) == {(CHORE, PART, FLUENCE)}


def test_another_parent_is_reported_and_never_replaced() -> None:
    harness = settled()
    relate(harness, PART, CHORE, ECO)
    says(harness, CHORE, f"Part of {FLUENCE}")

    assert native(harness) == {(CHORE, PART, ECO)}
    assert harness.links() == {(CHORE, PART, ECO), (CHORE, PART, FLUENCE)}
    assert ends(harness) == [MirrorEnd.OTHER_PARENT]
    says(harness, CHORE, "Something else.")
    assert ends(harness) == [MirrorEnd.OTHER_PARENT], "it is said once"
    assert "has another parent there" in why(harness, CHORE)
    says(harness, CHORE, "/ecos why")
    assert "another parent" not in harness.said(CHORE)[-1], "which may be hidden from the thread"
    unrelate(harness, PART, CHORE, ECO)
    assert native(harness) == {(CHORE, PART, FLUENCE)}, "the place is free"


def test_a_text_that_names_another_parent_moves_the_sub_issue() -> None:
    harness = settled()
    comment = harness.say("anna", CHORE, f"Part of {FLUENCE}")
    later(harness)
    harness.edit("anna", comment, f"Part of {ECO}")
    later(harness)

    assert native(harness) == {(CHORE, PART, ECO)}


@EITHER
def test_a_link_that_would_close_a_circle_is_not_mirrored(relation: str) -> None:
    harness = settled()
    says(harness, PLAN, f"{WORDS[relation]} {CHORE}")
    says(harness, CHORE, f"{WORDS[relation]} {FLUENCE}")
    says(harness, FLUENCE, f"{WORDS[relation]} {PLAN}")

    assert native(harness) == {(PLAN, relation, CHORE), (CHORE, relation, FLUENCE)}
    assert ends(harness)[-1] is MirrorEnd.CIRCLE
    (shown,) = harness.shown(PLAN)
    assert "**Cycles.**" in shown


def test_a_circle_that_is_hidden_hinders_nothing_in_the_open() -> None:
    harness = settled()
    says(harness, "Vault#7", f"Depends on {PLAN}\n\nNeeded by {CHORE}")
    assert harness.links() == {("Vault#7", WAITS, PLAN), (CHORE, WAITS, "Vault#7")}
    says(harness, PLAN, f"Depends on {CHORE}")

    assert (PLAN, WAITS, CHORE) in native(harness)
    assert "Cycles" not in harness.shown(PLAN)[0]


@pytest.mark.parametrize("muted", [CHORE, FLUENCE])
def test_nothing_is_mirrored_where_ecos_is_silent_until_it_speaks_again(muted: str) -> None:
    harness = settled()
    says(harness, muted, "/ecos mute")
    harness.say("anna", CHORE, f"Depends on {FLUENCE}")
    harness.wait(3_600_000)
    assert native(harness) == set()
    says(harness, muted, "/ecos unmute")

    assert native(harness) == {(CHORE, WAITS, FLUENCE)}


def test_a_github_without_relations_is_named_once_for_each_and_costs_no_action() -> None:
    missing = tuple(
        Rule(Status(404), method, "/(dependencies|sub_issue|parent)", times=1_000)
        for method in ("GET", "POST")
    )
    harness = settled(plan=FaultPlan(rules=missing))
    says(harness, CHORE, f"Depends on {FLUENCE}")
    says(harness, CHORE, f"Part of {ECO}\n\nDepends on DevTools#162")
    failed = [one for one in harness.payloads() if isinstance(one, Failed)]

    assert {one.retry_at for one in failed} == {None}
    assert len(failed) == 3
    told = [said.partition(" (")[0] for said in harness.warnings if "404" in said]
    named = ["seems not available: dependencies", "seems not available: sub-issues"]
    assert [one for one in told if not one.startswith("action ")] == named
    assert len(told) == 3
    assert harness.labels(CHORE) == ["blocked"]


def there_and_back(relation: str, pause: int, backwards: bool) -> ReplicaHarness:
    """Related and unrelated, and told in an order of the test's own."""
    harness = settled()
    first, other = place(CHORE), place(FLUENCE)
    make, take = (
        (acts.AddSubIssue, acts.RemoveSubIssue) if relation == PART else (acts.Block, acts.Unblock)
    )
    harness.act(make("anna", first.repo, first.number, other))
    harness.now += pause  # type: ignore[assignment]
    harness.act(take("anna", first.repo, first.number, other))
    hooks = list(harness.world.due_webhooks(harness.now))
    assert len(hooks) == 4
    for hook in hooks[::-1] if backwards else hooks:
        harness._doorstep.append(hook)
        harness.flow()
    return harness


@EITHER
@pytest.mark.parametrize("backwards", [False, True], ids=["in order", "the other way round"])
@pytest.mark.parametrize("pause", [0, 2_000], ids=["within a second", "two seconds apart"])
def test_both_ends_tell_and_it_counts_once_in_any_order(
    relation: str, pause: int, backwards: bool
) -> None:
    harness = there_and_back(relation, pause, backwards)

    assert harness.links(confirmed=False) == set()


@EITHER
def test_without_asking_what_came_first_would_count(
    relation: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(relation_recheck, "build_relation_query", lambda *_: None)

    assert there_and_back(relation, 0, backwards=True).links()


def test_what_a_person_relates_while_ecos_is_silent_is_theirs() -> None:
    """Its own mirror waits until it may speak, and then there is nothing left to do."""
    harness = settled()
    says(harness, CHORE, "/ecos mute")
    harness.say("anna", CHORE, f"Depends on {FLUENCE}")
    harness.wait(3_600_000)
    ref = place(CHORE)
    harness.act(acts.Block("anna", ref.repo, ref.number, place(FLUENCE)))
    harness.wait(3_600_000)
    says(harness, CHORE, "/ecos unmute")
    assert native(harness) == {(CHORE, WAITS, FLUENCE)}
    assert ends(harness) == []
    says(harness, CHORE, f"/ecos unlink {FLUENCE}")

    assert native(harness) == {(CHORE, WAITS, FLUENCE)}


def apart(**changes: Any) -> ReplicaHarness:
    """ecos is not installed at the partner, whose public issues anybody can relate with ours."""
    harness = ReplicaHarness(policy=policy(**changes))
    harness.flow()
    harness.act(acts.Uninstall("anna", "partner"))
    later(harness)
    return harness


def test_one_end_tells_of_the_other_where_ecos_is_not_installed() -> None:
    harness = apart()
    assert place(SHOP).repo.casefold() not in harness.state.names
    relate(harness, WAITS, SHOP, PLAN)

    assert harness.links() == {("Shop#5", WAITS, PLAN)}
    assert "The till" in harness.shown(PLAN)[0]
    unrelate(harness, WAITS, SHOP, PLAN)
    assert harness.links() == set()


def test_a_relation_with_what_is_not_of_the_ecosystem_is_nothing() -> None:
    harness = apart(owners=["gerivdb"], adopted=["gerivdb"])
    relate(harness, WAITS, SHOP, PLAN)

    assert harness.links(confirmed=False) == set()
    assert place(SHOP).repo.casefold() not in harness.state.names


def test_where_ecos_is_not_installed_nobody_is_asked_and_the_last_to_come_counts() -> None:
    harness, shop = apart(), place(SHOP)
    harness.act(acts.Block("anna", shop.repo, shop.number, place(PLAN)))
    harness.act(acts.Unblock("anna", shop.repo, shop.number, place(PLAN)))
    made, gone = harness.world.due_webhooks(harness.now)
    for hook in (gone, made):
        harness._doorstep.append(hook)
        harness.flow()

    assert harness.links() == {("Shop#5", WAITS, PLAN)}
    assert not any("dependencies" in call for call in asked(harness))


def asked(harness: ReplicaHarness) -> list[str]:
    return [one.path for one in harness.world.journal if isinstance(one, Requested)]


@EITHER
def test_a_relation_with_an_issue_nobody_had_met_is_shown_with_its_title(relation: str) -> None:
    harness = settled()
    relate(harness, relation, ECO, PLAN)

    assert "Practical orchestration" in harness.shown(PLAN)[0]
    harness.act(acts.EditIssue("anna", place(ECO).repo, 236, body=f"Uses {FLUENCE}"))
    later(harness)
    assert (ECO, "uses", FLUENCE) in harness.links(), "its text is read when it comes"


TALK = f"Depends on {FLUENCE}\n\nPart of {ECO}"
SHOWN = {(CHORE, WAITS, FLUENCE), (CHORE, PART, ECO)}


def talked(course: Course, plan: FaultPlan = NO_FAULTS) -> ReplicaHarness:
    """Mirrored, and taken back by ecos in part."""
    harness = settled(course, plan)
    says(harness, CHORE, TALK)
    says(harness, CHORE, f"/ecos unlink {ECO}")
    return harness


EFFECTS = len(talked(Course()).effects)


EVERY = 1 if LONG else 10


@pytest.mark.long
@pytest.mark.parametrize("kept", [0.0, 1.0], ids=["lost", "committed all the same"])
def test_a_crash_before_any_effect_changes_nothing_that_shows(kept: float) -> None:
    for nth in range(int(kept), EFFECTS, EVERY):
        harness = talked(Course(crashes=frozenset({nth}), kept=kept))
        assert native(harness) == {(CHORE, WAITS, FLUENCE)}, f"after a crash before effect {nth}"


def withdrawn(relation: str, course: Course | None = None) -> ReplicaHarness:
    """Mirrored by a write that GitHub carries out late, when the words behind it are gone."""
    rule = Rule(
        LateWrite(Duration(14_000)), method="POST", path="(blocked_by|sub_issues)$", times=1
    )
    harness = settled(course, FaultPlan(rules=(rule,)))
    comment = harness.say("anna", CHORE, f"{WORDS[relation]} {FLUENCE}")
    harness.wait(1_000)
    harness.edit("anna", harness.world.store.comments[comment].id, "Nothing.")
    harness.flow()
    harness.wait(60_000)
    return harness


@EITHER
def test_a_late_write_from_before_a_crash_is_taken_back_with_the_words(relation: str) -> None:
    start, end = len(settled().effects), len(withdrawn(relation).effects)
    for nth in range(start, end, EVERY):
        harness = withdrawn(relation, Course(crashes=frozenset({nth})))
        assert native(harness) == set(), f"after a crash before effect {nth}"


def flipped(relation: str, stated: bool, pause: int, harness: ReplicaHarness) -> ReplicaHarness:
    """The words go and come back if they are ``stated`` at first, else they come and go."""
    words = f"{WORDS[relation]} {FLUENCE}"
    first, second = (words, "Nothing.") if stated else ("Nothing.", words)
    comment = harness.say("anna", CHORE, first)
    harness.flow().wait(60_000)
    harness.edit("anna", comment, second)
    harness.wait(pause)
    harness.edit("anna", comment, first)
    harness.flow().wait(60_000)
    return harness


@pytest.mark.each_choice(1)
@EITHER
@pytest.mark.parametrize("stated", [False, True])
def test_words_that_change_while_their_relation_is_written_count(
    relation: str, stated: bool
) -> None:
    for pause in range(500, 1_700, 200):
        harness = flipped(relation, stated, pause, settled())
        assert native(harness) == ({(CHORE, relation, FLUENCE)} if stated else set()), pause


@pytest.mark.parametrize("stated", [False, True])
def test_a_list_that_does_not_show_the_last_write_yet_is_not_believed(stated: bool) -> None:
    for seed in range(3):
        plan = FaultPlan(stale_lists=Duration(9_000), seed=seed)
        harness = flipped(WAITS, stated, 2_000, settled(plan=plan))
        assert native(harness) == ({(CHORE, WAITS, FLUENCE)} if stated else set()), seed


@EITHER
def test_a_late_removal_does_not_outlast_words_that_came_back(relation: str) -> None:
    rule = Rule(
        LateWrite(Duration(9_000)), method="DELETE", path="(blocked_by/|sub_issue$)", times=1
    )
    harness = settled(plan=FaultPlan(rules=(rule,)))
    words = f"{WORDS[relation]} {FLUENCE}"
    comment = says(harness, CHORE, words)
    harness.edit("anna", CommentId(comment), "Nothing.")
    while not any(isinstance(one, Call) and one.method == "DELETE" for one in harness.effects):
        harness.step()
    harness.edit("anna", CommentId(comment), words)
    harness.wait(500)
    harness.die()
    harness.flow().wait(60_000)

    assert native(harness) == {(CHORE, relation, FLUENCE)}


@pytest.mark.parametrize("ahead", [0, 3_600_000], ids=["right clock", "clock set back meanwhile"])
def test_a_dependency_that_was_there_is_read_twice_without_a_warning(ahead: int) -> None:
    harness = ReplicaHarness()
    harness.flow()  # an import would find the relation
    harness.ahead = ahead
    relate(harness, WAITS, CHORE, PLAN, by="renobot")
    harness.say("anna", CHORE, f"Depends on {PLAN}")
    harness.wait(3_000)
    harness.ahead = 0
    harness.flow()

    assert sum(isinstance(one, Failed) for one in harness.payloads()) <= 2
    assert (ends(harness), harness.warnings) == ([MirrorEnd.THEIRS], [])
