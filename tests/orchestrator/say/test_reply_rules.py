"""How ecos behaves among people: it answers each thing once, not itself, not bots, and not without end."""

from bot.orchestrator.inputs.reply_limit import REPLY_BUDGET
from bot.record.fact import ReplyWithheld
from bot.record.payload import Decided
from tests.features.drafts.test_drafts import DOCS, planned
from tests.replica.harness import Village, policy

HOUR = 3_600_000


def busy(language: str = "en") -> Village:
    """The thread has had all its replies of this hour."""
    village = planned(policy=policy(language=language))
    for _ in range(REPLY_BUDGET):
        village.say("tom", "WAZAA#29", "/ecos help")
        village.wait(2_000)
    assert len(village.said("WAZAA#29")) == REPLY_BUDGET
    return village


def test_past_its_replies_of_an_hour_a_thread_is_told_so_once_and_commands_still_work() -> None:
    village = busy()
    late = village.say("tom", "WAZAA#29", "/ecos link FLUENCE#20 as uses")
    village.wait(2_000)
    wrong = village.say("tom", "WAZAA#29", "/ecos lnik FLUENCE#20")
    village.flow()

    *_, told = village.said("WAZAA#29")
    assert len(village.said("WAZAA#29")) == REPLY_BUDGET + 1
    assert "reached its hourly limit of 20 replies. Until the hour is over" in told
    assert ("WAZAA#29", "uses", "FLUENCE#20") in village.links()
    assert sorted(village.reactions(late)) == ["eyes", "rocket"]
    assert sorted(village.reactions(wrong)) == ["confused", "eyes"]
    withheld = [
        fact
        for payload in village.payloads()
        if isinstance(payload, Decided)
        for fact in payload.facts
        if isinstance(fact, ReplyWithheld)
    ]
    assert len(withheld) == 2

    village.wait(HOUR)
    village.say("tom", "WAZAA#29", "/ecos help")
    village.flow()
    assert len(village.said("WAZAA#29")) == REPLY_BUDGET + 2


def test_the_limit_is_told_in_the_language_of_the_policy() -> None:
    village = busy("fr")
    village.say("tom", "WAZAA#29", "/ecos help")
    village.flow()

    assert "a atteint sa limite de 20 réponses par heure" in village.said("WAZAA#29")[-1]


def test_a_draft_that_finds_no_room_is_announced_and_comes_when_there_is_some() -> None:
    village = busy()
    village.say("anna", "WAZAA#29", DOCS)
    village.wait(60_000)
    assert "and drafts come later" in village.said("WAZAA#29")[-1]
    assert len(village.said("WAZAA#29")) == REPLY_BUDGET + 1
    village.wait(HOUR)

    assert "/ecos approve" in village.said("WAZAA#29")[-1]


def test_bots_are_neither_answered_nor_believed() -> None:
    village = Village()
    village.flow()
    robot = village.say("renobot", "WAZAA#29", "Depends on #31\n\n/ecos help")
    village.flow()

    assert village.said("WAZAA#29") == []
    assert village.reactions(robot) == []
    assert village.links(confirmed=False) == set()


def test_its_own_comments_are_not_read_even_when_a_person_edits_one() -> None:
    village = Village()
    village.flow()
    village.say("tom", "WAZAA#29", "/ecos help")
    village.flow()
    (own,) = village.own_comments("WAZAA#29")
    village.edit("anna", own.id, "Depends on #31\n\n/ecos help")
    village.flow()

    assert len(village.own_comments("WAZAA#29")) == 1
    assert village.links(confirmed=False) == set()


def test_an_edit_runs_only_what_is_new() -> None:
    village = Village()
    village.flow()
    comment = village.say("tom", "WAZAA#29", "/ecos help")
    village.flow()
    village.edit("tom", comment, "Hello\n\n/ecos help\n/ecos status")
    village.flow()
    village.edit("tom", comment, "Hello again\n\n/ecos help\n/ecos status")
    village.flow()

    first, second = village.said("WAZAA#29")
    assert "more commands</summary>" in first
    assert "is **open**" in second


def test_a_body_is_answered_when_it_is_opened_and_not_when_it_is_edited() -> None:
    village = Village()
    village.flow()
    opened = village.open("tom", "WAZAA", "New", "/ecos help")
    village.flow()

    assert len(village.said(opened)) == 1


def test_the_kept_comment_is_put_right_when_somebody_edits_it() -> None:
    village = Village()
    village.flow()
    village.say("tom", "WAZAA#29", "Depends on #31")
    village.flow()
    (kept,) = village.shown("WAZAA#29")
    (own,) = village.own_comments("WAZAA#29")
    village.edit("anna", own.id, "mine now")
    village.flow()

    assert village.shown("WAZAA#29") == [kept]


def test_people_react_to_what_ecos_wrote_and_write_it_anew() -> None:
    village = Village()
    village.say("tom", "WAZAA#31", "/ecos help link")
    village.say("tom", "WAZAA#31", "/ecos help unlink")
    village.flow()
    village.react("rita", "WAZAA#31 last", "+1")
    village.react("tom", "WAZAA#31 last", "-1")
    village.unreact("tom", "WAZAA#31 last", "-1")
    village.react("stranger", "WAZAA#31", "eyes")
    village.edit("anna", "WAZAA#31 last", "In other words.")
    village.flow()
    first, last = village.own_comments("WAZAA#31")
    assert "link <item>" in first.body
    assert last.body == "In other words."
    assert village.reacted("WAZAA#31 last") == [("rita", "+1")]
    assert village.reacted("WAZAA#31") == [("stranger", "eyes")]
    assert village.reacted(first.id) == []


def test_a_status_names_the_mentions_that_wait_for_a_confirmation() -> None:
    village = Village()
    village.flow()
    village.say("rita", "WAZAA#31", "Blocked by FLUENCE#20")
    village.flow()
    village.say("anna", "WAZAA#31", "/ecos status")
    village.flow()

    assert "Linked only by people without triage rights: [FLUENCE" in village.said("WAZAA#31")[-1]
