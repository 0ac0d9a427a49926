"""A muted thread: ecos writes nothing there, forgets nothing, and makes up for it afterwards."""

import pytest

from bot.features.mute.facts import ThreadUnmuted
from bot.features.rollup.comment import ROLL_UP_ASPECT
from bot.record.action import BLOCKED_LABEL, React, Reaction, Refresh
from bot.record.fact import Fact, ReplyWithheld
from bot.record.payload import Decided
from bot.vocabulary import HOUR
from tests.replica.harness import ReplicaHarness


@pytest.fixture
def harness() -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.flow()
    harness.say("tom", "WAZAA#29", "Uses ECOYSTEM#236")
    harness.flow()
    return harness


def deeds(harness: ReplicaHarness) -> list[str]:
    """What ecos did in the muted thread, since it was muted, besides the 🚀 that ends the command."""
    here = harness.id("WAZAA#29")
    done = [one for one in harness.deeds() if (one.repo, one.number) == (here.repo, here.number)]
    muted = [nth for nth, one in enumerate(done) if "I write nothing in this thread" in one.content]
    return [one.kind for one in done[muted[-1] + 1 :] if one.content != "rocket"]


def decisions(harness: ReplicaHarness) -> list[Decided]:
    return [one for one in harness.payloads() if isinstance(one, Decided)]


def is_found(kind: type[Fact], decided: Decided) -> bool:
    return any(isinstance(fact, kind) for fact in decided.facts)


def test_what_ecos_keeps_there_waits_for_somebody_to_unmute(harness: ReplicaHarness) -> None:
    harness.say("anna", "WAZAA#29", "/ecos mute")
    harness.flow()
    harness.say("tom", "WAZAA#29", "Depends on #31")
    harness.say("tom", "WAZAA#31", "/ecos link #29 as part-of")
    harness.wait(100 * HOUR)

    assert deeds(harness) == []
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in harness.links()
    assert len(harness.said("WAZAA#31")) == 1

    harness.say("anna", "WAZAA#29", "/ecos unmute")
    harness.flow()
    (unmuted,) = [one for one in decisions(harness) if is_found(ThreadUnmuted, one)]
    kept = (ROLL_UP_ASPECT, BLOCKED_LABEL)
    assert {Refresh(harness.id("WAZAA#29"), aspect) for aspect in kept} <= set(unmuted.actions)
    assert {"comment-edited", "label-added"} <= set(deeds(harness))
    assert " A chore" in harness.shown("WAZAA#29")[0]
    assert harness.labels("WAZAA#29") == ["blocked"]


def test_what_ecos_keeps_there_is_true_again_when_the_time_is_over(harness: ReplicaHarness) -> None:
    harness.say("anna", "WAZAA#29", "/ecos mute for 2h")
    harness.wait(HOUR)
    harness.say("tom", "WAZAA#29", "Depends on #31")
    harness.wait(HOUR // 2)
    assert deeds(harness) == []

    harness.wait(HOUR)
    assert harness.labels("WAZAA#29") == ["blocked"]
    assert " A chore" in harness.shown("WAZAA#29")[0]
    harness.say("tom", "WAZAA#29", "/ecos status")
    harness.flow()
    assert "Status: **blocked** (waits for" in harness.said("WAZAA#29")[-1]


def test_a_shorter_silence_takes_the_place_of_a_longer_one(harness: ReplicaHarness) -> None:
    harness.say("anna", "WAZAA#29", "/ecos mute")
    harness.flow()
    harness.say("tom", "WAZAA#29", "Depends on #31")
    harness.wait(HOUR)
    harness.say("anna", "WAZAA#29", "/ecos mute for 1h")
    harness.wait(HOUR // 2)
    assert harness.labels("WAZAA#29") == []

    harness.wait(HOUR)
    assert harness.labels("WAZAA#29") == ["blocked"]


def test_the_silence_outlives_the_process_and_ends_in_the_next_one(harness: ReplicaHarness) -> None:
    harness.say("anna", "WAZAA#29", "/ecos mute for 2h")
    harness.wait(HOUR)
    harness.die()
    harness.say("tom", "WAZAA#29", "Depends on #31\n\n/ecos status")
    harness.wait(HOUR // 2)
    assert harness.labels("WAZAA#29") == []

    harness.wait(HOUR)
    assert harness.labels("WAZAA#29") == ["blocked"]


def test_the_log_says_why_nobody_was_answered(harness: ReplicaHarness) -> None:
    harness.say("anna", "WAZAA#29", "/ecos mute")
    harness.flow()
    harness.say("rita", "WAZAA#29", "/ecos status")
    harness.flow()

    (silent,) = [one for one in decisions(harness) if is_found(ReplyWithheld, one)]
    assert ReplyWithheld(harness.id("WAZAA#29"), muted=True) in silent.facts
    assert [one.reaction for one in silent.actions if isinstance(one, React)] == [Reaction.CONFUSED]
    assert len(silent.actions) == 1


def test_what_was_taken_back_while_it_was_silent_is_owed_no_more_once_it_speaks() -> None:
    harness = ReplicaHarness()
    harness.flow()
    harness.say("anna", "WAZAA#31", "/ecos mute")
    harness.flow()
    said = harness.say("anna", "WAZAA#31", "Depends on FLUENCE#20")
    harness.wait(60_000)
    harness.edit("anna", said, "Never mind.")
    harness.wait(60_000)
    assert harness.owed()
    harness.say("anna", "WAZAA#31", "/ecos unmute")
    harness.flow()

    assert not harness.owed()
    assert harness.labels("WAZAA#31") == []
