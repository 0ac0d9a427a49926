"""When ecos replies: once per command, never to itself or to bots, and within an hourly limit per thread."""

import pytest

from bot.orchestrator.inputs.reply_limit import MAX_REPLIES_PER_HOUR
from bot.record.fact import ReplyWithheld
from bot.record.payload import Decided
from tests.features.plans.drafts.drafts_harness import DOCS, start_with_plan
from tests.replica.harness import ReplicaHarness, build_test_policy

pytestmark = pytest.mark.slow

HOUR = 3_600_000


def busy(language: str = "en") -> ReplicaHarness:
    """The thread has had all its replies of this hour."""
    harness = start_with_plan(policy=build_test_policy(language=language))
    for _ in range(MAX_REPLIES_PER_HOUR):
        harness.comment("tom", "WAZAA#29", "/ecos help")
        harness.wait(2_000)
    assert len(harness.list_reply_texts("WAZAA#29")) == MAX_REPLIES_PER_HOUR
    return harness


def test_hourly_reply_limit_is_announced_once_and_commands_still_run() -> None:
    harness = busy()
    late = harness.comment("tom", "WAZAA#29", "/ecos link FLUENCE#20 as uses")
    harness.wait(2_000)
    wrong = harness.comment("tom", "WAZAA#29", "/ecos lnik FLUENCE#20")
    harness.run_until_idle()

    *_, told = harness.list_reply_texts("WAZAA#29")
    assert len(harness.list_reply_texts("WAZAA#29")) == MAX_REPLIES_PER_HOUR + 1
    assert "reached its hourly limit of 20 replies. Until the hour is over" in told
    assert ("WAZAA#29", "uses", "FLUENCE#20") in harness.list_links()
    assert sorted(harness.list_own_reactions(late)) == ["eyes", "rocket"]
    assert sorted(harness.list_own_reactions(wrong)) == ["confused", "eyes"]
    withheld = [
        fact
        for payload in harness.list_payloads()
        if isinstance(payload, Decided)
        for fact in payload.facts
        if isinstance(fact, ReplyWithheld)
    ]
    assert len(withheld) == 2

    harness.wait(HOUR)
    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.run_until_idle()
    assert len(harness.list_reply_texts("WAZAA#29")) == MAX_REPLIES_PER_HOUR + 2


def test_reply_limit_notice_uses_configured_language() -> None:
    harness = busy("fr")
    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.run_until_idle()

    assert "a atteint sa limite de 20 réponses par heure" in harness.list_reply_texts("WAZAA#29")[-1]


def test_draft_over_reply_limit_is_announced_and_posted_when_limit_resets() -> None:
    harness = busy()
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.wait(60_000)
    assert "and drafts come later" in harness.list_reply_texts("WAZAA#29")[-1]
    assert len(harness.list_reply_texts("WAZAA#29")) == MAX_REPLIES_PER_HOUR + 1
    harness.wait(HOUR)

    assert "/ecos approve" in harness.list_reply_texts("WAZAA#29")[-1]


def test_commands_and_links_in_bot_comments_are_ignored() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    robot = harness.comment("renobot", "WAZAA#29", "Depends on #31\n\n/ecos help")
    harness.run_until_idle()

    assert harness.list_reply_texts("WAZAA#29") == []
    assert harness.list_own_reactions(robot) == []
    assert harness.list_links(confirmed=False) == set()


def test_ecos_ignores_its_own_comment_even_after_a_user_edits_it() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.run_until_idle()
    (own,) = harness.list_own_comments("WAZAA#29")
    harness.edit_comment("anna", own.id, "Depends on #31\n\n/ecos help")
    harness.run_until_idle()

    assert len(harness.list_own_comments("WAZAA#29")) == 1
    assert harness.list_links(confirmed=False) == set()


def test_comment_edit_runs_only_newly_added_commands() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    comment = harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.run_until_idle()
    harness.edit_comment("tom", comment, "Hello\n\n/ecos help\n/ecos status")
    harness.run_until_idle()
    harness.edit_comment("tom", comment, "Hello again\n\n/ecos help\n/ecos status")
    harness.run_until_idle()

    first, second = harness.list_reply_texts("WAZAA#29")
    assert "more commands</summary>" in first
    assert "is **open**" in second


def test_command_in_body_of_new_issue_is_answered_once() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    opened = harness.create_issue("tom", "WAZAA", "New", "/ecos help")
    harness.run_until_idle()

    assert len(harness.list_reply_texts(opened)) == 1


def test_rollup_comment_is_restored_after_a_user_edits_it() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "Depends on #31")
    harness.run_until_idle()
    (kept,) = harness.list_roll_up_texts("WAZAA#29")
    (own,) = harness.list_own_comments("WAZAA#29")
    harness.edit_comment("anna", own.id, "mine now")
    harness.run_until_idle()

    assert harness.list_roll_up_texts("WAZAA#29") == [kept]


def test_user_reactions_and_edits_on_ecos_replies_are_preserved() -> None:
    harness = ReplicaHarness()
    harness.comment("tom", "WAZAA#31", "/ecos help link")
    harness.comment("tom", "WAZAA#31", "/ecos help unlink")
    harness.run_until_idle()
    harness.react("rita", "WAZAA#31 last", "+1")
    harness.react("tom", "WAZAA#31 last", "-1")
    harness.unreact("tom", "WAZAA#31 last", "-1")
    harness.react("stranger", "WAZAA#31", "eyes")
    harness.edit_comment("anna", "WAZAA#31 last", "In other words.")
    harness.run_until_idle()
    first, last = harness.list_own_comments("WAZAA#31")
    assert "link <item>" in first.body
    assert last.body == "In other words."
    assert harness.list_reactions_with_logins("WAZAA#31 last") == [("rita", "+1")]
    assert harness.list_reactions_with_logins("WAZAA#31") == [("stranger", "eyes")]
    assert harness.list_reactions_with_logins(first.id) == []


def test_status_command_lists_unconfirmed_links() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("rita", "WAZAA#31", "Blocked by FLUENCE#20")
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#31", "/ecos status")
    harness.run_until_idle()

    assert "Linked only by people without triage access: [FLUENCE" in harness.list_reply_texts("WAZAA#31")[-1]
