"""GitHub's native sub-issues and dependencies, and how they relate to ecos's links.

A relation that a person makes becomes a link, and a link stated in text is mirrored as a relation. ecos does
not remove a relation that somebody else made, and respects a person's removal.
"""

from typing import Any

import pytest

from bot.basics.vocabulary import CommentId, Duration, Visibility
from bot.features.plans.native import mirror_rules
from bot.features.plans.native.facts import MirrorEnded, MirrorLink
from bot.github.port import Call
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, ErrorStatus, FaultSchedule, LateWrite, Rule
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.decide import relation_recheck
from bot.record.link import Link, MirrorEnd
from bot.record.payload import Decided, Done, Failed
from tests.conftest import LONG
from tests.features.plans.native.native_harness import (
    CHORE,
    ECO,
    EITHER,
    FLUENCE,
    PART,
    PLAN,
    WAITS,
    WORDS,
    add_native_relation,
    comment_and_settle,
    list_native_relations,
    remove_native_relation,
    render_why_for_terminal,
    settle_and_pause,
    start_idle_harness,
)
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

SHOP = "partner/Shop#5"


def list_mirror_results(harness: ReplicaHarness) -> list[MirrorEnd]:
    """Return the outcome of each attempt to mirror a link to GitHub, in the order of the log."""
    done = (payload for payload in harness.list_payloads() if isinstance(payload, Done))
    return [ended.end for receipt in done for ended in receipt.details.get_all(MirrorEnded)]


def list_mirror_actions(harness: ReplicaHarness) -> list[Link]:
    """Return the link of each mirror action that ecos has decided on."""
    decided = (payload for payload in harness.list_payloads() if isinstance(payload, Decided))
    return [action.link for decision in decided for action in decision.actions if isinstance(action, MirrorLink)]


@EITHER
def test_github_relation_added_by_a_person_is_a_link_until_removed(relation: str) -> None:
    harness = start_idle_harness()
    add_native_relation(harness, relation, CHORE, PLAN)

    assert harness.list_links() == {(CHORE, relation, PLAN)}
    assert not list_mirror_results(harness), "it is there already"
    (shown,) = harness.list_roll_up_texts(PLAN)
    assert "WAZAA\\#31" in shown
    comment_and_settle(harness, CHORE, "/ecos why")
    assert "on GitHub" in harness.list_reply_texts(CHORE)[-1]
    remove_native_relation(harness, relation, CHORE, PLAN)
    assert harness.list_links(confirmed=False) == set()
    assert harness.list_roll_up_texts(PLAN) == []


def test_issue_with_a_native_github_dependency_gets_the_blocked_label() -> None:
    harness = start_idle_harness()
    add_native_relation(harness, WAITS, CHORE, FLUENCE)
    assert harness.list_labels(CHORE) == ["blocked"]
    remove_native_relation(harness, WAITS, CHORE, FLUENCE)

    assert harness.list_labels(CHORE) == []


def test_github_relation_added_by_a_bot_creates_no_link() -> None:
    harness = start_idle_harness()
    add_native_relation(harness, WAITS, CHORE, PLAN, by="renobot")

    assert harness.list_links(confirmed=False) == set()


@EITHER
def test_link_in_a_comment_is_mirrored_to_github_and_removed_with_the_text(relation: str) -> None:
    harness = start_idle_harness()
    comment = comment_and_settle(harness, CHORE, f"{WORDS[relation]} {FLUENCE}")
    assert list_native_relations(harness) == {(CHORE, relation, FLUENCE)}
    assert list_mirror_results(harness) == [MirrorEnd.MADE]
    assert harness.list_links() == {(CHORE, relation, FLUENCE)}
    harness.edit_comment("anna", harness.world.store.comments[comment].id, "Nothing.")  # type: ignore[index]
    settle_and_pause(harness)

    assert list_native_relations(harness) == set()
    assert list_mirror_results(harness) == [MirrorEnd.MADE, MirrorEnd.GONE]
    assert harness.list_links(confirmed=False) == set()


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
def test_unsupported_unconfirmed_cross_owner_or_private_links_are_not_mirrored(where: str, words: str, by: str) -> None:
    harness = start_idle_harness()
    comment_and_settle(harness, where, words, by)

    assert harness.list_links(confirmed=False)
    assert list_native_relations(harness) == set()
    assert not list_mirror_actions(harness)


def test_private_link_would_be_mirrored_without_the_visibility_check(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(mirror_rules, "may_readers_know", lambda *_: True)
    harness = start_idle_harness()
    comment_and_settle(harness, "Vault#7", f"Depends on {FLUENCE}")

    assert list_native_relations(harness)


def test_mirrored_relation_is_removed_while_its_repository_is_private() -> None:
    harness, repo = start_idle_harness(), parse_issue_name(FLUENCE).repo
    comment_and_settle(harness, CHORE, f"Depends on {FLUENCE}")
    harness.act(acts.ChangeVisibility("anna", repo, Visibility.PRIVATE))
    settle_and_pause(harness)
    assert list_native_relations(harness) == set()
    harness.act(acts.ChangeVisibility("anna", repo, Visibility.PUBLIC))
    settle_and_pause(harness)

    assert list_native_relations(harness) == {(CHORE, WAITS, FLUENCE)}


@EITHER
def test_unlink_removes_a_github_relation_that_ecos_created(relation: str) -> None:
    harness = start_idle_harness()
    comment_and_settle(harness, CHORE, f"{WORDS[relation]} {FLUENCE}")
    comment_and_settle(harness, CHORE, f"/ecos unlink {FLUENCE}")

    assert list_native_relations(harness) == set()


@EITHER
def test_unlink_keeps_a_github_relation_that_a_person_created(relation: str) -> None:
    harness = start_idle_harness()
    add_native_relation(harness, relation, CHORE, FLUENCE)
    comment_and_settle(harness, CHORE, f"{WORDS[relation]} {FLUENCE}")
    comment_and_settle(harness, CHORE, f"/ecos unlink {FLUENCE}")

    assert list_native_relations(harness) == {(CHORE, relation, FLUENCE)}
    assert harness.list_links() == {(CHORE, relation, FLUENCE)}, "and it counts"
    assert "on GitHub" in harness.list_reply_texts(CHORE)[-1]
    remove_native_relation(harness, relation, CHORE, FLUENCE)
    settle_and_pause(harness)
    assert harness.list_links(confirmed=False) == set(), "the words do not count any more"


@EITHER
def test_unlink_keeps_a_github_relation_that_existed_before_mirroring(relation: str) -> None:
    harness = start_idle_harness()
    add_native_relation(harness, relation, CHORE, PLAN, by="renobot")
    comment_and_settle(harness, CHORE, f"{WORDS[relation]} {PLAN}")
    comment_and_settle(harness, CHORE, f"/ecos unlink {PLAN}")

    assert list_mirror_results(harness) == [MirrorEnd.THEIRS]
    assert list_native_relations(harness) == {(CHORE, relation, PLAN)}
    assert "on GitHub" in harness.list_reply_texts(CHORE)[-1]


@EITHER
def test_manually_removed_github_relation_is_not_recreated_until_the_text_changes(relation: str) -> None:
    harness = start_idle_harness()
    comment = harness.comment("anna", CHORE, f"{WORDS[relation]} {FLUENCE}")
    settle_and_pause(harness)
    remove_native_relation(harness, relation, CHORE, FLUENCE)
    comment_and_settle(harness, CHORE, "Something else.")
    harness.act(acts.CloseIssue("anna", parse_issue_name(FLUENCE).repo, 20))
    settle_and_pause(harness)
    assert list_native_relations(harness) == set()
    assert harness.list_links() == {(CHORE, relation, FLUENCE)}, "the words still say so"
    harness.edit_comment("anna", comment, f"Really!\n\n{WORDS[relation]} {FLUENCE}")
    settle_and_pause(harness)

    assert list_native_relations(harness) == {(CHORE, relation, FLUENCE)}


def test_link_command_recreates_a_manually_removed_github_relation() -> None:
    harness = start_idle_harness()
    comment_and_settle(harness, CHORE, f"/ecos link {FLUENCE} as part of")
    remove_native_relation(harness, PART, CHORE, FLUENCE)
    assert list_native_relations(harness) == set()
    comment_and_settle(harness, CHORE, f"/ecos link {FLUENCE} as part of")

    assert list_native_relations(harness) == {(CHORE, PART, FLUENCE)}


def test_existing_github_parent_is_reported_and_never_replaced() -> None:
    harness = start_idle_harness()
    add_native_relation(harness, PART, CHORE, ECO)
    comment_and_settle(harness, CHORE, f"Part of {FLUENCE}")

    assert list_native_relations(harness) == {(CHORE, PART, ECO)}
    assert harness.list_links() == {(CHORE, PART, ECO), (CHORE, PART, FLUENCE)}
    assert list_mirror_results(harness) == [MirrorEnd.OTHER_PARENT]
    comment_and_settle(harness, CHORE, "Something else.")
    assert list_mirror_results(harness) == [MirrorEnd.OTHER_PARENT], "it is said once"
    assert "has another parent there" in render_why_for_terminal(harness, CHORE)
    comment_and_settle(harness, CHORE, "/ecos why")
    assert "another parent" not in harness.list_reply_texts(CHORE)[-1], "which may be hidden from the thread"
    remove_native_relation(harness, PART, CHORE, ECO)
    assert list_native_relations(harness) == {(CHORE, PART, FLUENCE)}, "the place is free"


def test_editing_a_comment_to_name_another_parent_moves_the_sub_issue() -> None:
    harness = start_idle_harness()
    comment = harness.comment("anna", CHORE, f"Part of {FLUENCE}")
    settle_and_pause(harness)
    harness.edit_comment("anna", comment, f"Part of {ECO}")
    settle_and_pause(harness)

    assert list_native_relations(harness) == {(CHORE, PART, ECO)}


@EITHER
def test_link_that_would_create_a_cycle_is_not_mirrored_to_github(relation: str) -> None:
    harness = start_idle_harness()
    comment_and_settle(harness, PLAN, f"{WORDS[relation]} {CHORE}")
    comment_and_settle(harness, CHORE, f"{WORDS[relation]} {FLUENCE}")
    comment_and_settle(harness, FLUENCE, f"{WORDS[relation]} {PLAN}")

    assert list_native_relations(harness) == {(PLAN, relation, CHORE), (CHORE, relation, FLUENCE)}
    assert list_mirror_results(harness)[-1] is MirrorEnd.CIRCLE
    (shown,) = harness.list_roll_up_texts(PLAN)
    assert "**Cycles.**" in shown


def test_cycle_through_a_private_issue_does_not_prevent_mirroring_a_public_link() -> None:
    harness = start_idle_harness()
    comment_and_settle(harness, "Vault#7", f"Depends on {PLAN}\n\nNeeded by {CHORE}")
    assert harness.list_links() == {("Vault#7", WAITS, PLAN), (CHORE, WAITS, "Vault#7")}
    comment_and_settle(harness, PLAN, f"Depends on {CHORE}")

    assert (PLAN, WAITS, CHORE) in list_native_relations(harness)
    assert "Cycles" not in harness.list_roll_up_texts(PLAN)[0]


@pytest.mark.parametrize("muted", [CHORE, FLUENCE])
def test_link_is_not_mirrored_while_either_issue_is_muted(muted: str) -> None:
    harness = start_idle_harness()
    comment_and_settle(harness, muted, "/ecos mute")
    harness.comment("anna", CHORE, f"Depends on {FLUENCE}")
    harness.wait(3_600_000)
    assert list_native_relations(harness) == set()
    comment_and_settle(harness, muted, "/ecos unmute")

    assert list_native_relations(harness) == {(CHORE, WAITS, FLUENCE)}


def test_missing_github_relation_apis_are_warned_about_once_each_and_not_retried() -> None:
    missing = tuple(
        Rule(ErrorStatus(404), method, "/(dependencies|sub_issue|parent)", times=1_000) for method in ("GET", "POST")
    )
    harness = start_idle_harness(plan=FaultSchedule(rules=missing))
    comment_and_settle(harness, CHORE, f"Depends on {FLUENCE}")
    comment_and_settle(harness, CHORE, f"Part of {ECO}\n\nDepends on DevTools#162")
    failed = [payload for payload in harness.list_payloads() if isinstance(payload, Failed)]

    assert {failure.retry_at for failure in failed} == {None}
    assert len(failed) == 3
    told = [said.partition(" (")[0] for said in harness.warnings if "404" in said]
    named = ["seems not available: dependencies", "seems not available: sub-issues"]
    assert [warning for warning in told if not warning.startswith("action ")] == named
    assert len(told) == 3
    assert harness.list_labels(CHORE) == ["blocked"]


def there_and_back(relation: str, pause: int, backwards: bool) -> ReplicaHarness:
    """Related and unrelated, and told in an order of the test's own."""
    harness = start_idle_harness()
    first, other = parse_issue_name(CHORE), parse_issue_name(FLUENCE)
    make, take = (acts.AddSubIssue, acts.RemoveSubIssue) if relation == PART else (acts.Block, acts.Unblock)
    harness.act(make("anna", first.repo, first.number, other))
    harness.now += pause  # type: ignore[assignment]
    harness.act(take("anna", first.repo, first.number, other))
    hooks = list(harness.world.due_webhooks(harness.now))
    assert len(hooks) == 4
    for hook in hooks[::-1] if backwards else hooks:
        harness._undelivered_webhooks.append(hook)
        harness.run_until_idle()
    return harness


@EITHER
@pytest.mark.parametrize("backwards", [False, True], ids=["in order", "the other way round"])
@pytest.mark.parametrize("pause", [0, 2_000], ids=["within a second", "two seconds apart"])
def test_added_then_removed_github_relation_leaves_no_link_in_either_webhook_order(
    relation: str, pause: int, backwards: bool
) -> None:
    harness = there_and_back(relation, pause, backwards)

    assert harness.list_links(confirmed=False) == set()


@EITHER
def test_reversed_relation_webhooks_would_leave_a_stale_link_without_the_recheck(
    relation: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(relation_recheck, "build_relation_query", lambda *_: None)

    assert there_and_back(relation, 0, backwards=True).list_links()


def test_github_relation_added_by_a_person_during_a_mute_survives_unlink() -> None:
    """Its own mirror waits until it may speak, and then there is nothing left to do."""
    harness = start_idle_harness()
    comment_and_settle(harness, CHORE, "/ecos mute")
    harness.comment("anna", CHORE, f"Depends on {FLUENCE}")
    harness.wait(3_600_000)
    ref = parse_issue_name(CHORE)
    harness.act(acts.Block("anna", ref.repo, ref.number, parse_issue_name(FLUENCE)))
    harness.wait(3_600_000)
    comment_and_settle(harness, CHORE, "/ecos unmute")
    assert list_native_relations(harness) == {(CHORE, WAITS, FLUENCE)}
    assert list_mirror_results(harness) == []
    comment_and_settle(harness, CHORE, f"/ecos unlink {FLUENCE}")

    assert list_native_relations(harness) == {(CHORE, WAITS, FLUENCE)}


def apart(**changes: Any) -> ReplicaHarness:
    """ecos is not installed at the partner, whose public issues anybody can relate with ours."""
    harness = ReplicaHarness(policy=build_test_policy(**changes))
    harness.run_until_idle()
    harness.act(acts.Uninstall("anna", "partner"))
    settle_and_pause(harness)
    return harness


def test_github_relation_with_a_repository_without_the_app_becomes_a_link() -> None:
    harness = apart()
    assert parse_issue_name(SHOP).repo.casefold() not in harness.state.repos_by_name
    add_native_relation(harness, WAITS, SHOP, PLAN)

    assert harness.list_links() == {("Shop#5", WAITS, PLAN)}
    assert "The till" in harness.list_roll_up_texts(PLAN)[0]
    remove_native_relation(harness, WAITS, SHOP, PLAN)
    assert harness.list_links() == set()


def test_github_relation_with_an_unconfigured_owner_is_ignored() -> None:
    harness = apart(owners=["gerivdb"], adopted=["gerivdb"])
    add_native_relation(harness, WAITS, SHOP, PLAN)

    assert harness.list_links(confirmed=False) == set()
    assert parse_issue_name(SHOP).repo.casefold() not in harness.state.repos_by_name


def test_last_relation_webhook_wins_without_a_recheck_where_the_app_is_not_installed() -> None:
    harness, shop = apart(), parse_issue_name(SHOP)
    harness.act(acts.Block("anna", shop.repo, shop.number, parse_issue_name(PLAN)))
    harness.act(acts.Unblock("anna", shop.repo, shop.number, parse_issue_name(PLAN)))
    made, gone = harness.world.due_webhooks(harness.now)
    for hook in (gone, made):
        harness._undelivered_webhooks.append(hook)
        harness.run_until_idle()

    assert harness.list_links() == {("Shop#5", WAITS, PLAN)}
    assert not any("dependencies" in call for call in asked(harness))


def asked(harness: ReplicaHarness) -> list[str]:
    return [entry.path for entry in harness.world.journal if isinstance(entry, Requested)]


@EITHER
def test_rollup_shows_the_title_of_an_issue_first_seen_through_a_github_relation(relation: str) -> None:
    harness = start_idle_harness()
    add_native_relation(harness, relation, ECO, PLAN)

    assert "Practical orchestration" in harness.list_roll_up_texts(PLAN)[0]
    harness.act(acts.EditIssue("anna", parse_issue_name(ECO).repo, 236, body=f"Uses {FLUENCE}"))
    settle_and_pause(harness)
    assert (ECO, "uses", FLUENCE) in harness.list_links(), "its text is read when it comes"


TALK = f"Depends on {FLUENCE}\n\nPart of {ECO}"


def talked(course: SimulationSettings, plan: FaultSchedule = NO_FAULTS) -> ReplicaHarness:
    """Mirrored, and taken back by ecos in part."""
    harness = start_idle_harness(course, plan)
    comment_and_settle(harness, CHORE, TALK)
    comment_and_settle(harness, CHORE, f"/ecos unlink {ECO}")
    return harness


EFFECTS = len(talked(SimulationSettings()).effects)


EVERY = 1 if LONG else 10


@pytest.mark.long
@pytest.mark.parametrize("kept", [0.0, 1.0], ids=["lost", "committed all the same"])
def test_mirrored_relations_end_up_the_same_after_a_crash_at_any_point(kept: float) -> None:
    for nth in range(int(kept), EFFECTS, EVERY):
        harness = talked(SimulationSettings(crashes=frozenset({nth}), kept=kept))
        assert list_native_relations(harness) == {(CHORE, WAITS, FLUENCE)}, f"after a crash before effect {nth}"


def withdrawn(relation: str, course: SimulationSettings | None = None) -> ReplicaHarness:
    """Mirrored by a write that GitHub carries out late, when the words behind it are gone."""
    rule = Rule(LateWrite(Duration(14_000)), method="POST", path="(blocked_by|sub_issues)$", times=1)
    harness = start_idle_harness(course, FaultSchedule(rules=(rule,)))
    comment = harness.comment("anna", CHORE, f"{WORDS[relation]} {FLUENCE}")
    harness.wait(1_000)
    harness.edit_comment("anna", harness.world.store.comments[comment].id, "Nothing.")
    harness.run_until_idle()
    harness.wait(60_000)
    return harness


@EITHER
def test_relation_written_late_across_a_crash_is_removed_when_its_text_is_gone(relation: str) -> None:
    start, end = len(start_idle_harness().effects), len(withdrawn(relation).effects)
    for nth in range(start, end, EVERY):
        harness = withdrawn(relation, SimulationSettings(crashes=frozenset({nth})))
        assert list_native_relations(harness) == set(), f"after a crash before effect {nth}"


def flipped(relation: str, stated: bool, pause: int, harness: ReplicaHarness) -> ReplicaHarness:
    """The words go and come back if they are ``stated`` at first, else they come and go."""
    words = f"{WORDS[relation]} {FLUENCE}"
    first, second = (words, "Nothing.") if stated else ("Nothing.", words)
    comment = harness.comment("anna", CHORE, first)
    harness.run_until_idle().wait(60_000)
    harness.edit_comment("anna", comment, second)
    harness.wait(pause)
    harness.edit_comment("anna", comment, first)
    harness.run_until_idle().wait(60_000)
    return harness


@pytest.mark.long
@pytest.mark.each_choice(1)
@EITHER
@pytest.mark.parametrize("stated", [False, True])
def test_github_relation_follows_the_final_text_when_edited_during_mirroring(relation: str, stated: bool) -> None:
    for pause in range(500, 1_700, 200):
        harness = flipped(relation, stated, pause, start_idle_harness())
        assert list_native_relations(harness) == ({(CHORE, relation, FLUENCE)} if stated else set()), pause


@pytest.mark.parametrize("stated", [False, True])
def test_mirroring_ends_correctly_when_githubs_relation_list_is_stale(stated: bool) -> None:
    for seed in range(3):
        plan = FaultSchedule(stale_lists=Duration(9_000), seed=seed)
        harness = flipped(WAITS, stated, 2_000, start_idle_harness(plan=plan))
        assert list_native_relations(harness) == ({(CHORE, WAITS, FLUENCE)} if stated else set()), seed


@EITHER
def test_relation_is_recreated_after_a_delayed_removal_if_its_text_was_restored(relation: str) -> None:
    rule = Rule(LateWrite(Duration(9_000)), method="DELETE", path="(blocked_by/|sub_issue$)", times=1)
    harness = start_idle_harness(plan=FaultSchedule(rules=(rule,)))
    words = f"{WORDS[relation]} {FLUENCE}"
    comment = comment_and_settle(harness, CHORE, words)
    harness.edit_comment("anna", CommentId(comment), "Nothing.")
    while not any(isinstance(effect, Call) and effect.method == "DELETE" for effect in harness.effects):
        harness.step()
    harness.edit_comment("anna", CommentId(comment), words)
    harness.wait(500)
    harness.crash_and_restart()
    harness.run_until_idle().wait(60_000)

    assert list_native_relations(harness) == {(CHORE, relation, FLUENCE)}


@pytest.mark.parametrize("ahead", [0, 3_600_000], ids=["right clock", "clock set back meanwhile"])
def test_mirroring_an_existing_github_dependency_takes_few_retries_and_logs_no_warning(ahead: int) -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()  # an import would find the relation
    harness.clock_ahead_ms = ahead
    add_native_relation(harness, WAITS, CHORE, PLAN, by="renobot")
    harness.comment("anna", CHORE, f"Depends on {PLAN}")
    harness.wait(3_000)
    harness.clock_ahead_ms = 0
    harness.run_until_idle()

    assert sum(isinstance(payload, Failed) for payload in harness.list_payloads()) <= 2
    assert (list_mirror_results(harness), harness.warnings) == ([MirrorEnd.THEIRS], [])
