"""A bot's comment or label does not count as progress, and a person is notified when their claim ends."""

import pytest

from bot.basics.vocabulary import DAY, Instant
from bot.lab.sandbox import acts
from bot.state.feature_tables.claims import CLAIMS
from tests.features.oversight.awareness.team import Team
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

ITEM = "WAZAA#31"


def build_team_with_unblocked_issue() -> Team:
    team = Team()
    team.comment("anna", ITEM, "Depends on FLUENCE#20")
    team.run_until_idle()
    team.do("close", "FLUENCE#20")
    team.skip(4)
    return team


@pytest.mark.parametrize(("by", "signals"), [("renobot", 1), ("tom", 0)])
def test_idle_warning_is_cleared_by_a_human_comment_or_label_but_not_by_a_bot(by: str, signals: int) -> None:
    team, ref = build_team_with_unblocked_issue(), parse_issue_name(ITEM)
    team.comment(by, ITEM, "No activity for a while.")
    team.wait(2_000)
    assert len(team.render_signals_of_rule("unblocked")) == signals
    team.act(acts.AddLabel(by, ref.repo, ref.number, "stale"))
    team.run_until_idle()
    assert len(team.render_signals_of_rule("unblocked")) == signals


def test_human_comment_counts_as_activity_despite_simultaneous_or_later_bot_comments() -> None:
    team = build_team_with_unblocked_issue()
    team.comment("renobot", ITEM, "No activity for a while.")
    team.comment("tom", ITEM, "I am on it.")
    team.wait(2_000)
    assert not team.render_signals_of_rule("unblocked")
    team.comment("renobot", ITEM, "Thanks.")
    team.run_until_idle()
    assert not team.render_signals_of_rule("unblocked")


def build_team_with_claimed_issue() -> Team:
    team = Team()
    team.comment("tom", ITEM, "/ecos claim")
    team.run_until_idle()
    return team


def test_person_is_warned_before_their_claim_expires_and_notified_afterwards() -> None:
    team = build_team_with_claimed_issue()
    team.skip(6)
    (warning,) = team.list_reply_texts(ITEM)
    assert "The claim of `tom` on this issue expires on 2026-" in warning

    team.comment("tom", ITEM, "Still on it.")
    team.run_until_idle()
    team.skip(2)
    assert team.list_reply_texts(ITEM) == [warning]

    team.skip(6)
    _, end = team.list_reply_texts(ITEM)
    assert "has expired" in end, "and no warning that comes too late"


def test_person_is_notified_when_an_unmerged_pull_request_ends_their_claim() -> None:
    team = build_team_with_claimed_issue()
    pull = team.act(acts.OpenPull("tom", parse_issue_name(ITEM).repo, "A fix", "Closes #31")).number
    team.wait(5_000)
    team.do("close", f"WAZAA#{pull}")
    team.wait(5_000)

    assert "its pull request was closed without being merged" in team.list_reply_texts(ITEM)[-1]


def test_claim_expiry_posts_no_comment_on_a_muted_issue() -> None:
    team = build_team_with_claimed_issue()
    muted = team.ask("mute for 30d", ITEM)
    team.now = Instant(team.now + 8 * DAY)
    team.wait(5_000)

    assert (team.list_reply_texts(ITEM), len(CLAIMS.of(team.state))) == ([muted], 0)
