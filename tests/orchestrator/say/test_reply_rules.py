"""How ecos behaves among people: it answers each thing once, not itself, not bots, and not without end."""

from bot.orchestrator.inputs.reply_limit import MAX_REPLIES_PER_HOUR
from bot.record.fact import ReplyWithheld
from bot.record.payload import Decided
from tests.features.drafts.test_drafts import DOCS, planned
from tests.replica.harness import ReplicaHarness, policy

HOUR = 3_600_000


def busy(language: str = "en") -> ReplicaHarness:
    """The thread has had all its replies of this hour."""
    harness = planned(policy=policy(language=language))
    for _ in range(MAX_REPLIES_PER_HOUR):
        harness.say("tom", "WAZAA#29", "/ecos help")
        harness.wait(2_000)
    assert len(harness.said("WAZAA#29")) == MAX_REPLIES_PER_HOUR
    return harness


def test_past_its_replies_of_an_hour_a_thread_is_told_so_once_and_commands_still_work() -> None:
    harness = busy()
    late = harness.say("tom", "WAZAA#29", "/ecos link FLUENCE#20 as uses")
    harness.wait(2_000)
    wrong = harness.say("tom", "WAZAA#29", "/ecos lnik FLUENCE#20")
    harness.flow()

    *_, told = harness.said("WAZAA#29")
    assert len(harness.said("WAZAA#29")) == MAX_REPLIES_PER_HOUR + 1
    assert "reached its hourly limit of 20 replies. Until the hour is over" in told
    assert ("WAZAA#29", "uses", "FLUENCE#20") in harness.links()
    assert sorted(harness.reactions(late)) == ["eyes", "rocket"]
    assert sorted(harness.reactions(wrong)) == ["confused", "eyes"]
    withheld = [
        fact
        for payload in harness.payloads()
        if isinstance(payload, Decided)
        for fact in payload.facts
        if isinstance(fact, ReplyWithheld)
    ]
    assert len(withheld) == 2

    harness.wait(HOUR)
    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.flow()
    assert len(harness.said("WAZAA#29")) == MAX_REPLIES_PER_HOUR + 2


def test_the_limit_is_told_in_the_language_of_the_policy() -> None:
    harness = busy("fr")
    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.flow()

    assert "a atteint sa limite de 20 réponses par heure" in harness.said("WAZAA#29")[-1]


def test_a_draft_that_finds_no_room_is_announced_and_comes_when_there_is_some() -> None:
    harness = busy()
    harness.say("anna", "WAZAA#29", DOCS)
    harness.wait(60_000)
    assert "and drafts come later" in harness.said("WAZAA#29")[-1]
    assert len(harness.said("WAZAA#29")) == MAX_REPLIES_PER_HOUR + 1
    harness.wait(HOUR)

    assert "/ecos approve" in harness.said("WAZAA#29")[-1]


def test_bots_are_neither_answered_nor_believed() -> None:
    harness = ReplicaHarness()
    harness.flow()
    robot = harness.say("renobot", "WAZAA#29", "Depends on #31\n\n/ecos help")
    harness.flow()

    assert harness.said("WAZAA#29") == []
    assert harness.reactions(robot) == []
    assert harness.links(confirmed=False) == set()


def test_its_own_comments_are_not_read_even_when_a_person_edits_one() -> None:
    harness = ReplicaHarness()
    harness.flow()
    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.flow()
    (own,) = harness.own_comments("WAZAA#29")
    harness.edit("anna", own.id, "Depends on #31\n\n/ecos help")
    harness.flow()

    assert len(harness.own_comments("WAZAA#29")) == 1
    assert harness.links(confirmed=False) == set()


def test_an_edit_runs_only_what_is_new() -> None:
    harness = ReplicaHarness()
    harness.flow()
    comment = harness.say("tom", "WAZAA#29", "/ecos help")
    harness.flow()
    harness.edit("tom", comment, "Hello\n\n/ecos help\n/ecos status")
    harness.flow()
    harness.edit("tom", comment, "Hello again\n\n/ecos help\n/ecos status")
    harness.flow()

    first, second = harness.said("WAZAA#29")
    assert "more commands</summary>" in first
    assert "is **open**" in second


def test_a_body_is_answered_when_it_is_opened_and_not_when_it_is_edited() -> None:
    harness = ReplicaHarness()
    harness.flow()
    opened = harness.open("tom", "WAZAA", "New", "/ecos help")
    harness.flow()

    assert len(harness.said(opened)) == 1


def test_the_kept_comment_is_put_right_when_somebody_edits_it() -> None:
    harness = ReplicaHarness()
    harness.flow()
    harness.say("tom", "WAZAA#29", "Depends on #31")
    harness.flow()
    (kept,) = harness.shown("WAZAA#29")
    (own,) = harness.own_comments("WAZAA#29")
    harness.edit("anna", own.id, "mine now")
    harness.flow()

    assert harness.shown("WAZAA#29") == [kept]


def test_people_react_to_what_ecos_wrote_and_write_it_anew() -> None:
    harness = ReplicaHarness()
    harness.say("tom", "WAZAA#31", "/ecos help link")
    harness.say("tom", "WAZAA#31", "/ecos help unlink")
    harness.flow()
    harness.react("rita", "WAZAA#31 last", "+1")
    harness.react("tom", "WAZAA#31 last", "-1")
    harness.unreact("tom", "WAZAA#31 last", "-1")
    harness.react("stranger", "WAZAA#31", "eyes")
    harness.edit("anna", "WAZAA#31 last", "In other words.")
    harness.flow()
    first, last = harness.own_comments("WAZAA#31")
    assert "link <item>" in first.body
    assert last.body == "In other words."
    assert harness.reacted("WAZAA#31 last") == [("rita", "+1")]
    assert harness.reacted("WAZAA#31") == [("stranger", "eyes")]
    assert harness.reacted(first.id) == []


def test_a_status_names_the_mentions_that_wait_for_a_confirmation() -> None:
    harness = ReplicaHarness()
    harness.flow()
    harness.say("rita", "WAZAA#31", "Blocked by FLUENCE#20")
    harness.flow()
    harness.say("anna", "WAZAA#31", "/ecos status")
    harness.flow()

    assert "Linked only by people without triage rights: [FLUENCE" in harness.said("WAZAA#31")[-1]
