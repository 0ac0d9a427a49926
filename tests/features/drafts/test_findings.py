"""The findings of a session: from its closing to a section of the issue."""

import pytest

from bot.errors import Outage
from bot.features.drafts.facts import Ending
from bot.features.drafts.proposal_check import find_text_flaw
from bot.features.drafts.texts import TEXTS
from bot.features.drafts.watchers.session_watcher import SessionWatcher
from bot.features.drafts.writers.findings_writer import MAX_SECTION_CHARS, update_session_part
from bot.features.sessions.inbounds import SessionCalled, SessionVerb
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, LateWrite, Rule, Status
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.orchestrator.runtime.limits import Limits
from bot.record.payload import Received
from bot.record.session import Erasure, Note, NoteKind, SessionId
from bot.state import snapshot
from bot.state.feature_tables.claims import TERMINAL_HOLDER
from bot.state.feature_tables.sessions import SESSIONS, SessionContents
from bot.text.section import find_section, strip_sections
from bot.vocabulary import HOUR, CommentId, Duration, Instant, Language
from tests.features.drafts.test_drafts import (
    DOCS,
    PLAN,
    drafted,
    ended,
    planned,
    proposals,
    section,
)
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import Course

HERE, AGAIN, APPROVE = "WAZAA#29", "/ecos docs --findings", "/ecos approve"
CLOSE, SESSION = "/ecos session --close", SessionId("1f0c7a2e")


def say(harness: ReplicaHarness, *comments: str) -> list[CommentId]:
    said = []
    for one in comments:
        harness.wait(2_000)
        said.append(harness.say("anna", HERE, one))
        harness.flow()
    return said


def noted(harness: ReplicaHarness, *notes: str) -> list[CommentId]:
    say(harness, "/ecos session --create-distributed")
    return say(harness, *(f"/ecos session --finding {one}" for one in notes))


def closed(harness: ReplicaHarness, *notes: str) -> ReplicaHarness:
    noted(harness, *notes)
    say(harness, CLOSE)
    return harness


def findings(harness: ReplicaHarness) -> str:
    found = find_section(harness.text(HERE), "findings")
    return found.content if found else ""


def stored(harness: ReplicaHarness, words: str) -> bool:
    return any(words in text for text in harness.history.get_texts(harness.words).values())


def edit(harness: ReplicaHarness, old: str, new: str) -> None:
    comment = [one for one in harness.own_comments(HERE) if APPROVE in one.body][-1]
    harness.edit("anna", comment.id, comment.body.replace(old, new))
    harness.flow()


def note(text: str, kind: NoteKind = NoteKind.FINDING) -> Note:
    return Note(Instant(0), f"scout/{text}", "scout", kind, text)


def test_findings_wait_for_an_open_draft_and_get_their_own_section() -> None:
    harness = closed(drafted(), "cold cache")
    assert len(proposals(harness)) == 1
    harness.die()
    say(harness, APPROVE, APPROVE, "/ecos why")
    assert len(proposals(harness)) == 2
    assert "- `@anna`: cold cache" in findings(harness)
    assert "Its section of findings comes from" in harness.said(HERE)[-1]
    assert strip_sections(harness.text(HERE)) == PLAN
    saved = snapshot.serialize_state(harness.state)
    assert snapshot.serialize_state(snapshot.deserialize_state(saved)) == saved

    say(harness, "/ecos undo findings")
    assert section(harness)
    assert not findings(harness)
    assert not stored(harness, "Findings and decisions")
    again = replay_decisions(harness.history.read(), harness.words.get)
    assert {one.outcome for one in again} <= {ReplayOutcome.SAME, ReplayOutcome.VOID}


def test_findings_stay_beside_another_draft_and_rejected_ones_return_only_on_request() -> None:
    harness = closed(planned(), "cold cache")
    say(harness, DOCS, "/ecos reject", "/ecos reject")
    assert ["cold cache" in one for one in proposals(harness)] == [True, False]
    say(harness, AGAIN, DOCS, APPROVE, APPROVE)
    assert "cold cache" in findings(harness)


def test_a_second_session_keeps_what_people_approved_and_changed() -> None:
    harness = closed(ReplicaHarness(), "cold cache", "slow disk")
    edit(harness, "cold", "warm")
    say(harness, APPROVE)
    harness.rewrite("anna", HERE, harness.text(HERE).replace("slow", "full"))
    say(closed(harness, "old index"), APPROVE)
    assert all(one in findings(harness) for one in ("warm cache", "full disk", "old index"))


@pytest.mark.long
def test_an_open_session_is_drafted_on_request_and_its_part_is_replaced_later() -> None:
    harness = ReplicaHarness()
    noted(harness, "cold cache")
    say(harness, AGAIN, APPROVE, "/ecos session --decision warm it", CLOSE, APPROVE)
    assert findings(harness).count("cold cache") == findings(harness).count("warm it") == 1


def test_without_findings_there_is_no_draft() -> None:
    harness = ReplicaHarness()
    noted(harness)
    say(harness, "/ecos session --note hello", CLOSE, AGAIN, f"{AGAIN} --auto-update")
    assert not proposals(harness)
    assert sum("Nothing to propose" in one for one in harness.said(HERE)) == 1
    assert "do not apply" in harness.said(HERE)[-1]


@pytest.mark.parametrize("approval_first", [False, True])
def test_a_deleted_note_leaves_draft_thread_and_ledger(
    approval_first: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    harness = ReplicaHarness()
    secret, _ = noted(harness, "hunter2", "cold cache")
    say(harness, CLOSE)
    edit(harness, "cold", "warm")
    harness.wait(2_000)
    harness.act(acts.DeleteComment("anna", secret))
    if approval_first:
        monkeypatch.setattr(SessionWatcher, "_find_outdated_drafts", lambda _: {})
        harness.say("anna", HERE, APPROVE)
    harness.flow()
    assert ended(harness) == [Ending.STALE]
    assert not stored(harness, "hunter2")
    assert "hunter2" not in "".join((harness.text(HERE), *harness.said(HERE)))
    (rest,) = proposals(harness)
    assert "cold cache" in rest


def test_a_document_is_read_after_an_outage_and_again_after_an_erasure() -> None:
    answers = [None, SessionContents((note("hunter2"),), unheard=1), SessionContents(unheard=2)]

    async def read(_: SessionId, until: Instant | None = None) -> SessionContents:
        if (answer := answers.pop(0)) is None:
            raise Outage("the disk is busy")
        return answer

    harness = closed(ReplicaHarness(Course(session=read)))
    harness.wait(Limits().first_retry).flow()
    assert "hunter2\n\nNotes may be missing: 1" in proposals(harness)[0]
    (name,) = SESSIONS.of(harness.state)
    call = SessionCalled(
        harness.id(HERE), SessionVerb.ERASE, name, TERMINAL_HOLDER, erasures=(Erasure(7, 0, 1),)
    )
    harness.propose(Received(call), "erase")
    harness.flow()
    assert not proposals(harness)
    assert not stored(harness, "hunter2")
    assert "Notes may be missing: 2" in harness.said(HERE)[-1]


@pytest.mark.long
def test_findings_wait_while_the_thread_is_muted_and_expire_once() -> None:
    harness = ReplicaHarness(Course(limits=Limits(expiry=HOUR)))
    noted(harness, "cold cache")
    say(harness, "/ecos mute for 1h", CLOSE)
    assert not proposals(harness)
    harness.wait(3 * HOUR).flow()
    assert len(proposals(harness)) == 1
    assert ended(harness) == [Ending.EXPIRED]


@pytest.mark.long
def test_an_open_proposal_of_findings_does_not_hold_up_updates() -> None:
    harness = drafted(f"{DOCS} --auto-update")
    say(harness, APPROVE)
    closed(harness, "cold cache").rewrite(
        "anna", HERE, harness.text(HERE).replace("everything", "much", 1)
    )
    harness.wait(2 * Limits().redraft).flow()
    assert "A theory of much" in (section(harness) or "")


@pytest.mark.parametrize("again", [pytest.param(False, marks=pytest.mark.long), True])
def test_a_late_write_of_one_section_does_not_remove_the_other(again: bool) -> None:
    """The next try is refused for a while. A new approval replaces it, and is queued behind the other section."""
    late = Rule(LateWrite(Duration(30_000)), "PATCH", "/issues/29")
    busy = Rule(Status(502), "PATCH", "/issues/29", times=4)
    harness = ReplicaHarness(plan=FaultPlan(rules=(late, busy)))
    harness.rewrite("anna", HERE, PLAN)
    say(harness, DOCS)
    closed(harness, "cold cache")
    for command in (APPROVE, APPROVE, DOCS, APPROVE)[: 4 if again else 2]:
        harness.wait(6_000)
        harness.say("anna", HERE, command)
    harness.flow()
    assert "cold cache" in findings(harness)
    assert section(harness)


@pytest.mark.long
@pytest.mark.parametrize("kept", [0, 1])
def test_findings_are_proposed_once_whenever_the_leader_dies(kept: int) -> None:
    calm = ReplicaHarness()
    noted(calm, "cold cache")
    first = len(calm.effects)
    say(calm, CLOSE, APPROVE)
    for moment in range(first, len(calm.effects)):
        harness = closed(
            ReplicaHarness(Course(crashes=frozenset({moment}), kept=kept)), "cold cache"
        )
        say(harness, APPROVE)
        assert len(proposals(harness)) == findings(harness).count("cold cache") == 1, moment


@pytest.mark.parametrize("language", Language)
def test_notes_stay_text_and_too_many_are_counted(language: Language) -> None:
    active = (
        "@tom",
        "#31",
        "GH-31",
        "https://x.test",
        "[a](b)",
        "<!-- ecos:end",
        "\n# a",
        "```",
        "\u202e",
        " abc1234",
    )
    notes = (note(" fixes ".join(active)), *(note(f"{n} " + "word " * 100) for n in range(50)))
    contents = SessionContents((*notes, note("the last", NoteKind.DECISION)), unheard=1)
    text, shown = update_session_part("", SESSION, contents, TEXTS[language])
    assert [one.text for one in shown[:2]] == ["the last", notes[0].text]
    assert [one for one in active if one in text] == []
    assert find_text_flaw(text) is None, "people can edit it"
    assert f" {52 - len(shown)} " in text.split("…")[-1]
    assert f"`ecos session --show {SESSION}`" in text

    full, shown = update_session_part("x" * MAX_SECTION_CHARS, SESSION, contents, TEXTS[language])
    assert full.startswith("x" * MAX_SECTION_CHARS)
    assert not shown
