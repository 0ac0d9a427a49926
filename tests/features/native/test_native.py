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
from tests.replica.harness import Village, place, policy
from tests.replica.virtual import Course

PART, WAITS = "part-of", "depends-on"
PLAN, CHORE, ECO, FLUENCE = "WAZAA#29", "WAZAA#31", "ECOYSTEM#236", "FLUENCE#20"
SHOP = "partner/Shop#5"
EITHER = pytest.mark.parametrize("relation", [PART, WAITS])
WORDS = {PART: "Part of", WAITS: "Depends on"}


def settled(course: Course | None = None, plan: FaultPlan = NO_FAULTS) -> Village:
    return Village(course, plan).flow()  # type: ignore[return-value]


def relate(village: Village, relation: str, first: str, second: str, by: str = "anna") -> None:
    """By hand, on GitHub itself."""
    ref, other = place(first), place(second)
    make = acts.AddSubIssue if relation == PART else acts.Block
    village.act(make(by, ref.repo, ref.number, other))
    later(village)


def unrelate(village: Village, relation: str, first: str, second: str, by: str = "anna") -> None:
    ref, other = place(first), place(second)
    take = acts.RemoveSubIssue if relation == PART else acts.Unblock
    village.act(take(by, ref.repo, ref.number, other))
    later(village)


def later(village: Village) -> None:
    village.flow()
    village.wait(2_000)


def says(village: Village, where: str, text: str, by: str = "anna") -> int:
    comment = village.say(by, where, text)
    later(village)
    return comment


def native(village: Village) -> set[tuple[str, str, str]]:
    """What GitHub itself shows."""
    known = village.world.store.relations
    parts = {(child, PART, parent) for child, parent in known.parents.items()}
    waits = {(one, WAITS, on) for one, every in known.blockers.items() for on in every}
    return {
        (village.written(first), said, village.written(second))
        for first, said, second in parts | waits
    }


def ends(village: Village) -> list[MirrorEnd]:
    done = (one for one in village.payloads() if isinstance(one, Done))
    return [ended.end for one in done for ended in one.details.every(MirrorEnded)]


def link(village: Village, first: str, relation: str, second: str) -> Link:
    return Link(village.id(first), Relation(relation), village.id(second))


def why(village: Village, where: str) -> str:
    """What the terminal is told."""
    audience = Audience(village.state, village.history.text, "")
    return replies.reply((WhyShown(village.id(where)),), audience)


def mirrors(village: Village) -> list[Link]:
    decided = (one for one in village.payloads() if isinstance(one, Decided))
    return [do.link for one in decided for do in one.actions if isinstance(do, Mirror)]


@EITHER
def test_what_a_person_relates_on_github_is_a_link_until_it_is_taken_away(relation: str) -> None:
    village = settled()
    relate(village, relation, CHORE, PLAN)

    assert village.links() == {(CHORE, relation, PLAN)}
    assert not ends(village), "it is there already"
    (shown,) = village.shown(PLAN)
    assert "WAZAA\\#31" in shown
    says(village, CHORE, "/ecos why")
    assert "on GitHub" in village.said(CHORE)[-1]
    unrelate(village, relation, CHORE, PLAN)
    assert village.links(confirmed=False) == set()
    assert village.shown(PLAN) == []


def test_one_who_waits_on_github_is_labelled_as_blocked() -> None:
    village = settled()
    relate(village, WAITS, CHORE, FLUENCE)
    assert village.labels(CHORE) == ["blocked"]
    unrelate(village, WAITS, CHORE, FLUENCE)

    assert village.labels(CHORE) == []


def test_what_a_bot_relates_proves_nothing() -> None:
    village = settled()
    relate(village, WAITS, CHORE, PLAN, by="renobot")

    assert village.links(confirmed=False) == set()


@EITHER
def test_typed_words_are_mirrored_and_go_with_the_words(relation: str) -> None:
    village = settled()
    comment = says(village, CHORE, f"{WORDS[relation]} {FLUENCE}")
    assert native(village) == {(CHORE, relation, FLUENCE)}
    assert ends(village) == [MirrorEnd.MADE]
    assert village.links() == {(CHORE, relation, FLUENCE)}
    village.edit("anna", village.world.store.comments[comment].id, "Nothing.")  # type: ignore[index]
    later(village)

    assert native(village) == set()
    assert ends(village) == [MirrorEnd.MADE, MirrorEnd.GONE]
    assert village.links(confirmed=False) == set()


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
    village = settled()
    says(village, where, words, by)

    assert village.links(confirmed=False)
    assert native(village) == set()
    assert not mirrors(village)


def test_without_the_look_at_who_may_know_a_hidden_issue_would_be_named(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(wanted, "may_name", lambda *_: True)
    village = settled()
    says(village, "Vault#7", f"Depends on {FLUENCE}")

    assert native(village)


def test_what_becomes_hidden_is_taken_back_until_it_can_be_seen_again() -> None:
    village, repo = settled(), place(FLUENCE).repo
    says(village, CHORE, f"Depends on {FLUENCE}")
    village.act(acts.ChangeVisibility("anna", repo, Visibility.PRIVATE))
    later(village)
    assert native(village) == set()
    village.act(acts.ChangeVisibility("anna", repo, Visibility.PUBLIC))
    later(village)

    assert native(village) == {(CHORE, WAITS, FLUENCE)}


@EITHER
def test_an_unlink_takes_away_what_ecos_made(relation: str) -> None:
    village = settled()
    says(village, CHORE, f"{WORDS[relation]} {FLUENCE}")
    says(village, CHORE, f"/ecos unlink {FLUENCE}")

    assert native(village) == set()


@EITHER
def test_an_unlink_leaves_what_a_person_made(relation: str) -> None:
    village = settled()
    relate(village, relation, CHORE, FLUENCE)
    says(village, CHORE, f"{WORDS[relation]} {FLUENCE}")
    says(village, CHORE, f"/ecos unlink {FLUENCE}")

    assert native(village) == {(CHORE, relation, FLUENCE)}
    assert village.links() == {(CHORE, relation, FLUENCE)}, "and it counts"
    assert "on GitHub" in village.said(CHORE)[-1]
    unrelate(village, relation, CHORE, FLUENCE)
    later(village)
    assert village.links(confirmed=False) == set(), "the words do not count any more"


@EITHER
def test_what_was_there_when_ecos_came_is_not_its_own(relation: str) -> None:
    village = settled()
    relate(village, relation, CHORE, PLAN, by="renobot")
    says(village, CHORE, f"{WORDS[relation]} {PLAN}")
    says(village, CHORE, f"/ecos unlink {PLAN}")

    assert ends(village) == [MirrorEnd.THEIRS]
    assert native(village) == {(CHORE, relation, PLAN)}
    assert "on GitHub" in village.said(CHORE)[-1]


@EITHER
def test_what_a_person_takes_away_stays_away_until_the_text_changes(relation: str) -> None:
    village = settled()
    comment = village.say("anna", CHORE, f"{WORDS[relation]} {FLUENCE}")
    later(village)
    unrelate(village, relation, CHORE, FLUENCE)
    says(village, CHORE, "Something else.")
    village.act(acts.CloseIssue("anna", place(FLUENCE).repo, 20))
    later(village)
    assert native(village) == set()
    assert village.links() == {(CHORE, relation, FLUENCE)}, "the words still say so"
    village.edit("anna", comment, f"Really!\n\n{WORDS[relation]} {FLUENCE}")
    later(village)

    assert native(village) == {(CHORE, relation, FLUENCE)}


def test_a_command_brings_back_what_a_person_took_away() -> None:
    village = settled()
    says(village, CHORE, f"/ecos link {FLUENCE} as part of")
    unrelate(village, PART, CHORE, FLUENCE)
    assert native(village) == set()
    says(village, CHORE, f"/ecos link {FLUENCE} as part of")

    assert native(village) == {(CHORE, PART, FLUENCE)}


def test_another_parent_is_reported_and_never_replaced() -> None:
    village = settled()
    relate(village, PART, CHORE, ECO)
    says(village, CHORE, f"Part of {FLUENCE}")

    assert native(village) == {(CHORE, PART, ECO)}
    assert village.links() == {(CHORE, PART, ECO), (CHORE, PART, FLUENCE)}
    assert ends(village) == [MirrorEnd.OTHER_PARENT]
    says(village, CHORE, "Something else.")
    assert ends(village) == [MirrorEnd.OTHER_PARENT], "it is said once"
    assert "has another parent there" in why(village, CHORE)
    says(village, CHORE, "/ecos why")
    assert "another parent" not in village.said(CHORE)[-1], "which may be hidden from the thread"
    unrelate(village, PART, CHORE, ECO)
    assert native(village) == {(CHORE, PART, FLUENCE)}, "the place is free"


def test_a_text_that_names_another_parent_moves_the_sub_issue() -> None:
    village = settled()
    comment = village.say("anna", CHORE, f"Part of {FLUENCE}")
    later(village)
    village.edit("anna", comment, f"Part of {ECO}")
    later(village)

    assert native(village) == {(CHORE, PART, ECO)}


@EITHER
def test_a_link_that_would_close_a_circle_is_not_mirrored(relation: str) -> None:
    village = settled()
    says(village, PLAN, f"{WORDS[relation]} {CHORE}")
    says(village, CHORE, f"{WORDS[relation]} {FLUENCE}")
    says(village, FLUENCE, f"{WORDS[relation]} {PLAN}")

    assert native(village) == {(PLAN, relation, CHORE), (CHORE, relation, FLUENCE)}
    assert ends(village)[-1] is MirrorEnd.CIRCLE
    (shown,) = village.shown(PLAN)
    assert "**Cycles.**" in shown


def test_a_circle_that_is_hidden_hinders_nothing_in_the_open() -> None:
    village = settled()
    says(village, "Vault#7", f"Depends on {PLAN}\n\nNeeded by {CHORE}")
    assert village.links() == {("Vault#7", WAITS, PLAN), (CHORE, WAITS, "Vault#7")}
    says(village, PLAN, f"Depends on {CHORE}")

    assert (PLAN, WAITS, CHORE) in native(village)
    assert "Cycles" not in village.shown(PLAN)[0]


@pytest.mark.parametrize("muted", [CHORE, FLUENCE])
def test_nothing_is_mirrored_where_ecos_is_silent_until_it_speaks_again(muted: str) -> None:
    village = settled()
    says(village, muted, "/ecos mute")
    village.say("anna", CHORE, f"Depends on {FLUENCE}")
    village.wait(3_600_000)
    assert native(village) == set()
    says(village, muted, "/ecos unmute")

    assert native(village) == {(CHORE, WAITS, FLUENCE)}


def test_a_github_without_relations_is_named_once_for_each_and_costs_no_action() -> None:
    missing = tuple(
        Rule(Status(404), method, "/(dependencies|sub_issue|parent)", times=1_000)
        for method in ("GET", "POST")
    )
    village = settled(plan=FaultPlan(rules=missing))
    says(village, CHORE, f"Depends on {FLUENCE}")
    says(village, CHORE, f"Part of {ECO}\n\nDepends on DevTools#162")
    failed = [one for one in village.payloads() if isinstance(one, Failed)]

    assert {one.retry_at for one in failed} == {None}
    assert len(failed) == 3
    told = [said.partition(" (")[0] for said in village.warnings if "404" in said]
    named = ["seems not available: dependencies", "seems not available: sub-issues"]
    assert [one for one in told if not one.startswith("action ")] == named
    assert len(told) == 3
    assert village.labels(CHORE) == ["blocked"]


def there_and_back(relation: str, pause: int, backwards: bool) -> Village:
    """Related and unrelated, and told in an order of the test's own."""
    village = settled()
    first, other = place(CHORE), place(FLUENCE)
    make, take = (
        (acts.AddSubIssue, acts.RemoveSubIssue) if relation == PART else (acts.Block, acts.Unblock)
    )
    village.act(make("anna", first.repo, first.number, other))
    village.now += pause  # type: ignore[assignment]
    village.act(take("anna", first.repo, first.number, other))
    hooks = list(village.world.due_webhooks(village.now))
    assert len(hooks) == 4
    for hook in hooks[::-1] if backwards else hooks:
        village._doorstep.append(hook)
        village.flow()
    return village


@EITHER
@pytest.mark.parametrize("backwards", [False, True], ids=["in order", "the other way round"])
@pytest.mark.parametrize("pause", [0, 2_000], ids=["within a second", "two seconds apart"])
def test_both_ends_tell_and_it_counts_once_in_any_order(
    relation: str, pause: int, backwards: bool
) -> None:
    village = there_and_back(relation, pause, backwards)

    assert village.links(confirmed=False) == set()


@EITHER
def test_without_asking_what_came_first_would_count(
    relation: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(relation_recheck, "question", lambda *_: None)

    assert there_and_back(relation, 0, backwards=True).links()


def test_what_a_person_relates_while_ecos_is_silent_is_theirs() -> None:
    """Its own mirror waits until it may speak, and then there is nothing left to do."""
    village = settled()
    says(village, CHORE, "/ecos mute")
    village.say("anna", CHORE, f"Depends on {FLUENCE}")
    village.wait(3_600_000)
    ref = place(CHORE)
    village.act(acts.Block("anna", ref.repo, ref.number, place(FLUENCE)))
    village.wait(3_600_000)
    says(village, CHORE, "/ecos unmute")
    assert native(village) == {(CHORE, WAITS, FLUENCE)}
    assert ends(village) == []
    says(village, CHORE, f"/ecos unlink {FLUENCE}")

    assert native(village) == {(CHORE, WAITS, FLUENCE)}


def apart(**changes: Any) -> Village:
    """ecos is not installed at the partner, whose public issues anybody can relate with ours."""
    village = Village(policy=policy(**changes))
    village.flow()
    village.act(acts.Uninstall("anna", "partner"))
    later(village)
    return village


def test_one_end_tells_of_the_other_where_ecos_is_not_installed() -> None:
    village = apart()
    assert place(SHOP).repo.folded() not in village.state.names
    relate(village, WAITS, SHOP, PLAN)

    assert village.links() == {("Shop#5", WAITS, PLAN)}
    assert "The till" in village.shown(PLAN)[0]
    unrelate(village, WAITS, SHOP, PLAN)
    assert village.links() == set()


def test_a_relation_with_what_is_not_of_the_ecosystem_is_nothing() -> None:
    village = apart(owners=["gerivdb"], adopted=["gerivdb"])
    relate(village, WAITS, SHOP, PLAN)

    assert village.links(confirmed=False) == set()
    assert place(SHOP).repo.folded() not in village.state.names


def test_where_ecos_is_not_installed_nobody_is_asked_and_the_last_to_come_counts() -> None:
    village, shop = apart(), place(SHOP)
    village.act(acts.Block("anna", shop.repo, shop.number, place(PLAN)))
    village.act(acts.Unblock("anna", shop.repo, shop.number, place(PLAN)))
    made, gone = village.world.due_webhooks(village.now)
    for hook in (gone, made):
        village._doorstep.append(hook)
        village.flow()

    assert village.links() == {("Shop#5", WAITS, PLAN)}
    assert not any("dependencies" in call for call in asked(village))


def asked(village: Village) -> list[str]:
    return [one.path for one in village.world.journal if isinstance(one, Requested)]


@EITHER
def test_a_relation_with_an_issue_nobody_had_met_is_shown_with_its_title(relation: str) -> None:
    village = settled()
    relate(village, relation, ECO, PLAN)

    assert "Practical orchestration" in village.shown(PLAN)[0]
    village.act(acts.EditIssue("anna", place(ECO).repo, 236, body=f"Uses {FLUENCE}"))
    later(village)
    assert (ECO, "uses", FLUENCE) in village.links(), "its text is read when it comes"


TALK = f"Depends on {FLUENCE}\n\nPart of {ECO}"
SHOWN = {(CHORE, WAITS, FLUENCE), (CHORE, PART, ECO)}


def talked(course: Course, plan: FaultPlan = NO_FAULTS) -> Village:
    """Mirrored, and taken back by ecos in part."""
    village = settled(course, plan)
    says(village, CHORE, TALK)
    says(village, CHORE, f"/ecos unlink {ECO}")
    return village


EFFECTS = len(talked(Course()).effects)


EVERY = 1 if LONG else 10


@pytest.mark.parametrize("kept", [0.0, 1.0], ids=["lost", "committed all the same"])
def test_a_crash_before_any_effect_changes_nothing_that_shows(kept: float) -> None:
    for nth in range(int(kept), EFFECTS, EVERY):
        village = talked(Course(crashes=frozenset({nth}), kept=kept))
        assert native(village) == {(CHORE, WAITS, FLUENCE)}, f"after a crash before effect {nth}"


def withdrawn(relation: str, course: Course | None = None) -> Village:
    """Mirrored by a write that GitHub carries out late, when the words behind it are gone."""
    rule = Rule(
        LateWrite(Duration(14_000)), method="POST", path="(blocked_by|sub_issues)$", times=1
    )
    village = settled(course, FaultPlan(rules=(rule,)))
    comment = village.say("anna", CHORE, f"{WORDS[relation]} {FLUENCE}")
    village.wait(1_000)
    village.edit("anna", village.world.store.comments[comment].id, "Nothing.")
    village.flow()
    village.wait(60_000)
    return village


@EITHER
def test_a_late_write_from_before_a_crash_is_taken_back_with_the_words(relation: str) -> None:
    start, end = len(settled().effects), len(withdrawn(relation).effects)
    for nth in range(start, end, EVERY):
        village = withdrawn(relation, Course(crashes=frozenset({nth})))
        assert native(village) == set(), f"after a crash before effect {nth}"


def flipped(relation: str, stated: bool, pause: int, village: Village) -> Village:
    """The words go and come back if they are ``stated`` at first, else they come and go."""
    words = f"{WORDS[relation]} {FLUENCE}"
    first, second = (words, "Nothing.") if stated else ("Nothing.", words)
    comment = village.say("anna", CHORE, first)
    village.flow().wait(60_000)
    village.edit("anna", comment, second)
    village.wait(pause)
    village.edit("anna", comment, first)
    village.flow().wait(60_000)
    return village


@EITHER
@pytest.mark.parametrize("stated", [False, True])
def test_words_that_change_while_their_relation_is_written_count(
    relation: str, stated: bool
) -> None:
    for pause in range(500, 1_700, 200):
        village = flipped(relation, stated, pause, settled())
        assert native(village) == ({(CHORE, relation, FLUENCE)} if stated else set()), pause


@pytest.mark.parametrize("stated", [False, True])
def test_a_list_that_does_not_show_the_last_write_yet_is_not_believed(stated: bool) -> None:
    for seed in range(3):
        plan = FaultPlan(stale_lists=Duration(9_000), seed=seed)
        village = flipped(WAITS, stated, 2_000, settled(plan=plan))
        assert native(village) == ({(CHORE, WAITS, FLUENCE)} if stated else set()), seed


@EITHER
def test_a_late_removal_does_not_outlast_words_that_came_back(relation: str) -> None:
    rule = Rule(
        LateWrite(Duration(9_000)), method="DELETE", path="(blocked_by/|sub_issue$)", times=1
    )
    village = settled(plan=FaultPlan(rules=(rule,)))
    words = f"{WORDS[relation]} {FLUENCE}"
    comment = says(village, CHORE, words)
    village.edit("anna", CommentId(comment), "Nothing.")
    while not any(isinstance(one, Call) and one.method == "DELETE" for one in village.effects):
        village.step()
    village.edit("anna", CommentId(comment), words)
    village.wait(500)
    village.die()
    village.flow().wait(60_000)

    assert native(village) == {(CHORE, relation, FLUENCE)}


@pytest.mark.parametrize("ahead", [0, 3_600_000], ids=["right clock", "clock set back meanwhile"])
def test_a_dependency_that_was_there_is_read_twice_without_a_warning(ahead: int) -> None:
    village = Village()
    village.flow()  # an import would find the relation
    village.ahead = ahead
    relate(village, WAITS, CHORE, PLAN, by="renobot")
    village.say("anna", CHORE, f"Depends on {PLAN}")
    village.wait(3_000)
    village.ahead = 0
    village.flow()

    assert sum(isinstance(one, Failed) for one in village.payloads()) <= 2
    assert (ends(village), village.warnings) == ([MirrorEnd.THEIRS], [])
