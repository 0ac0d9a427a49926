"""A bot's comment or label is no progress, and a person hears when their claim ends."""

import pytest

from bot.lab.sandbox import acts
from bot.state.feature_tables.claims import CLAIMS
from bot.vocabulary import DAY, Instant
from tests.features.awareness.team import Team
from tests.replica.harness import place

ITEM = "WAZAA#31"


def freed() -> Team:
    team = Team()
    team.say("anna", ITEM, "Depends on FLUENCE#20")
    team.flow()
    team.do("close", "FLUENCE#20")
    team.skip(4)
    return team


@pytest.mark.parametrize(("by", "signals"), [("renobot", 1), ("tom", 0)])
def test_only_a_persons_comment_or_label_ends_a_signal(by: str, signals: int) -> None:
    team, ref = freed(), place(ITEM)
    team.say(by, ITEM, "No activity for a while.")
    team.wait(2_000)
    assert len(team.hears("unblocked")) == signals
    team.act(acts.AddLabel(by, ref.repo, ref.number, "stale"))
    team.flow()
    assert len(team.hears("unblocked")) == signals


def test_a_persons_comment_counts_in_the_same_second_as_a_bots_and_before_it() -> None:
    team = freed()
    team.say("renobot", ITEM, "No activity for a while.")
    team.say("tom", ITEM, "I am on it.")
    team.wait(2_000)
    assert not team.hears("unblocked")
    team.say("renobot", ITEM, "Thanks.")
    team.flow()
    assert not team.hears("unblocked")


def claimed() -> Team:
    team = Team()
    team.say("tom", ITEM, "/ecos claim")
    team.flow()
    return team


def test_a_person_is_warned_and_told_when_the_claim_has_expired() -> None:
    team = claimed()
    team.skip(6)
    (warning,) = team.said(ITEM)
    assert "The claim of `tom` on this issue expires on 2026-" in warning

    team.say("tom", ITEM, "Still on it.")
    team.flow()
    team.skip(2)
    assert team.said(ITEM) == [warning]

    team.skip(6)
    _, end = team.said(ITEM)
    assert "has expired" in end, "and no warning that comes too late"


def test_a_person_is_told_when_the_claim_ends_with_a_closed_pull_request() -> None:
    team = claimed()
    pull = team.act(acts.OpenPull("tom", place(ITEM).repo, "A fix", "Closes #31")).number
    team.wait(5_000)
    team.do("close", f"WAZAA#{pull}")
    team.wait(5_000)

    assert "its pull request was closed without being merged" in team.said(ITEM)[-1]


def test_a_muted_thread_hears_nothing_of_a_claim() -> None:
    team = claimed()
    muted = team.ask("mute for 30d", ITEM)
    team.now = Instant(team.now + 8 * DAY)
    team.wait(5_000)

    assert (team.said(ITEM), len(CLAIMS.of(team.state))) == ([muted], 0)
