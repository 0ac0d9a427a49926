"""In a muted thread ecos writes nothing but keeps tracking changes, and catches up when the mute ends."""

import pytest

from bot.basics.vocabulary import HOUR
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.features.upkeep.mute.facts import ThreadUnmuted
from bot.record.action import BLOCKED_LABEL, React, Reaction, RefreshItemAspect
from bot.record.fact import Fact, ReplyWithheld
from bot.record.payload import Decided
from tests.choice import mark_long_except
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow


@pytest.fixture
def harness() -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "Uses ECOYSTEM#236")
    harness.run_until_idle()
    return harness


def deeds(harness: ReplicaHarness) -> list[str]:
    """What ecos did in the muted thread, since it was muted, besides the 🚀 that ends the command."""
    here = harness.get_item_id("WAZAA#29")
    done = [effect for effect in harness.iter_app_writes() if (effect.repo, effect.number) == (here.repo, here.number)]
    muted = [nth for nth, effect in enumerate(done) if "I write nothing in this thread" in effect.content]
    return [effect.kind for effect in done[muted[-1] + 1 :] if effect.content != "rocket"]


def decisions(harness: ReplicaHarness) -> list[Decided]:
    return [payload for payload in harness.list_payloads() if isinstance(payload, Decided)]


def is_found(kind: type[Fact], decided: Decided) -> bool:
    return any(isinstance(fact, kind) for fact in decided.facts)


@pytest.mark.parametrize("hours", mark_long_except([2, 100], 2))
def test_rollup_and_label_updates_wait_until_the_thread_is_unmuted(harness: ReplicaHarness, hours: int) -> None:
    harness.comment("anna", "WAZAA#29", "/ecos mute")
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "Depends on #31")
    harness.comment("tom", "WAZAA#31", "/ecos link #29 as part-of")
    harness.wait(hours * HOUR)

    assert deeds(harness) == []
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in harness.list_links()
    assert len(harness.list_reply_texts("WAZAA#31")) == 1

    harness.comment("anna", "WAZAA#29", "/ecos unmute")
    harness.run_until_idle()
    (unmuted,) = [decision for decision in decisions(harness) if is_found(ThreadUnmuted, decision)]
    kept = (ROLL_UP_ASPECT, BLOCKED_LABEL)
    assert {RefreshItemAspect(harness.get_item_id("WAZAA#29"), aspect) for aspect in kept} <= set(unmuted.actions)
    assert {"comment-edited", "label-added"} <= set(deeds(harness))
    assert " A chore" in harness.list_roll_up_texts("WAZAA#29")[0]
    assert harness.list_labels("WAZAA#29") == ["blocked"]


def test_rollup_and_label_are_updated_when_a_timed_mute_expires(harness: ReplicaHarness) -> None:
    harness.comment("anna", "WAZAA#29", "/ecos mute for 2h")
    harness.wait(HOUR)
    harness.comment("tom", "WAZAA#29", "Depends on #31")
    harness.wait(HOUR // 2)
    assert deeds(harness) == []

    harness.wait(HOUR)
    assert harness.list_labels("WAZAA#29") == ["blocked"]
    assert " A chore" in harness.list_roll_up_texts("WAZAA#29")[0]
    harness.comment("tom", "WAZAA#29", "/ecos status")
    harness.run_until_idle()
    assert "Status: **blocked** (waits for" in harness.list_reply_texts("WAZAA#29")[-1]


def test_shorter_mute_replaces_a_longer_mute(harness: ReplicaHarness) -> None:
    harness.comment("anna", "WAZAA#29", "/ecos mute")
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "Depends on #31")
    harness.wait(HOUR)
    harness.comment("anna", "WAZAA#29", "/ecos mute for 1h")
    harness.wait(HOUR // 2)
    assert harness.list_labels("WAZAA#29") == []

    harness.wait(HOUR)
    assert harness.list_labels("WAZAA#29") == ["blocked"]


def test_timed_mute_survives_a_restart_and_still_expires(harness: ReplicaHarness) -> None:
    harness.comment("anna", "WAZAA#29", "/ecos mute for 2h")
    harness.wait(HOUR)
    harness.crash_and_restart()
    harness.comment("tom", "WAZAA#29", "Depends on #31\n\n/ecos status")
    harness.wait(HOUR // 2)
    assert harness.list_labels("WAZAA#29") == []

    harness.wait(HOUR)
    assert harness.list_labels("WAZAA#29") == ["blocked"]


def test_log_records_that_a_reply_was_withheld_because_of_a_mute(harness: ReplicaHarness) -> None:
    harness.comment("anna", "WAZAA#29", "/ecos mute")
    harness.run_until_idle()
    harness.comment("rita", "WAZAA#29", "/ecos status")
    harness.run_until_idle()

    (silent,) = [decision for decision in decisions(harness) if is_found(ReplyWithheld, decision)]
    assert ReplyWithheld(harness.get_item_id("WAZAA#29"), muted=True) in silent.facts
    assert [action.reaction for action in silent.actions if isinstance(action, React)] == [Reaction.CONFUSED]
    assert len(silent.actions) == 1


def test_dependency_added_and_removed_while_muted_leaves_no_pending_write_after_unmute() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#31", "/ecos mute")
    harness.run_until_idle()
    said = harness.comment("anna", "WAZAA#31", "Depends on FLUENCE#20")
    harness.wait(60_000)
    harness.edit_comment("anna", said, "Never mind.")
    harness.wait(60_000)
    assert harness.list_pending_work()
    harness.comment("anna", "WAZAA#31", "/ecos unmute")
    harness.run_until_idle()

    assert not harness.list_pending_work()
    assert harness.list_labels("WAZAA#31") == []
