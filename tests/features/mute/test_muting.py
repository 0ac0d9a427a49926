"""A muted thread: ecos writes nothing there, forgets nothing, and makes up for it afterwards."""

import pytest

from bot.features.mute.facts import ThreadUnmuted
from bot.features.rollup.comment import ROLL_UP
from bot.record.action import BLOCKED_LABEL, React, Reaction, Refresh
from bot.record.fact import Fact, ReplyWithheld
from bot.record.payload import Decided
from bot.vocabulary import HOUR
from tests.replica.harness import Village


@pytest.fixture
def village() -> Village:
    village = Village()
    village.flow()
    village.say("tom", "WAZAA#29", "Uses ECOYSTEM#236")
    village.flow()
    return village


def deeds(village: Village) -> list[str]:
    """What ecos did in the muted thread, since it was muted, besides the 🚀 that ends the command."""
    here = village.id("WAZAA#29")
    done = [one for one in village.deeds() if (one.repo, one.number) == (here.repo, here.number)]
    muted = [nth for nth, one in enumerate(done) if "I write nothing in this thread" in one.content]
    return [one.kind for one in done[muted[-1] + 1 :] if one.content != "rocket"]


def decisions(village: Village) -> list[Decided]:
    return [one for one in village.payloads() if isinstance(one, Decided)]


def is_found(kind: type[Fact], decided: Decided) -> bool:
    return any(isinstance(fact, kind) for fact in decided.facts)


def test_what_ecos_keeps_there_waits_for_somebody_to_unmute(village: Village) -> None:
    village.say("anna", "WAZAA#29", "/ecos mute")
    village.flow()
    village.say("tom", "WAZAA#29", "Depends on #31")
    village.say("tom", "WAZAA#31", "/ecos link #29 as part-of")
    village.wait(100 * HOUR)

    assert deeds(village) == []
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in village.links()
    assert len(village.said("WAZAA#31")) == 1

    village.say("anna", "WAZAA#29", "/ecos unmute")
    village.flow()
    (unmuted,) = [one for one in decisions(village) if is_found(ThreadUnmuted, one)]
    kept = (ROLL_UP, BLOCKED_LABEL)
    assert {Refresh(village.id("WAZAA#29"), aspect) for aspect in kept} <= set(unmuted.actions)
    assert {"comment-edited", "label-added"} <= set(deeds(village))
    assert " A chore" in village.shown("WAZAA#29")[0]
    assert village.labels("WAZAA#29") == ["blocked"]


def test_what_ecos_keeps_there_is_true_again_when_the_time_is_over(village: Village) -> None:
    village.say("anna", "WAZAA#29", "/ecos mute for 2h")
    village.wait(HOUR)
    village.say("tom", "WAZAA#29", "Depends on #31")
    village.wait(HOUR // 2)
    assert deeds(village) == []

    village.wait(HOUR)
    assert village.labels("WAZAA#29") == ["blocked"]
    assert " A chore" in village.shown("WAZAA#29")[0]
    village.say("tom", "WAZAA#29", "/ecos status")
    village.flow()
    assert "Status: **blocked** (waits for" in village.said("WAZAA#29")[-1]


def test_a_shorter_silence_takes_the_place_of_a_longer_one(village: Village) -> None:
    village.say("anna", "WAZAA#29", "/ecos mute")
    village.flow()
    village.say("tom", "WAZAA#29", "Depends on #31")
    village.wait(HOUR)
    village.say("anna", "WAZAA#29", "/ecos mute for 1h")
    village.wait(HOUR // 2)
    assert village.labels("WAZAA#29") == []

    village.wait(HOUR)
    assert village.labels("WAZAA#29") == ["blocked"]


def test_the_silence_outlives_the_process_and_ends_in_the_next_one(village: Village) -> None:
    village.say("anna", "WAZAA#29", "/ecos mute for 2h")
    village.wait(HOUR)
    village.die()
    village.say("tom", "WAZAA#29", "Depends on #31\n\n/ecos status")
    village.wait(HOUR // 2)
    assert village.labels("WAZAA#29") == []

    village.wait(HOUR)
    assert village.labels("WAZAA#29") == ["blocked"]


def test_the_log_says_why_nobody_was_answered(village: Village) -> None:
    village.say("anna", "WAZAA#29", "/ecos mute")
    village.flow()
    village.say("rita", "WAZAA#29", "/ecos status")
    village.flow()

    (silent,) = [one for one in decisions(village) if is_found(ReplyWithheld, one)]
    assert ReplyWithheld(village.id("WAZAA#29"), muted=True) in silent.facts
    assert [one.reaction for one in silent.actions if isinstance(one, React)] == [Reaction.CONFUSED]
    assert len(silent.actions) == 1


def test_what_was_taken_back_while_it_was_silent_is_owed_no_more_once_it_speaks() -> None:
    village = Village()
    village.flow()
    village.say("anna", "WAZAA#31", "/ecos mute")
    village.flow()
    said = village.say("anna", "WAZAA#31", "Depends on FLUENCE#20")
    village.wait(60_000)
    village.edit("anna", said, "Never mind.")
    village.wait(60_000)
    assert village.owed()
    village.say("anna", "WAZAA#31", "/ecos unmute")
    village.flow()

    assert not village.owed()
    assert village.labels("WAZAA#31") == []
