"""When a session closes, its findings are proposed and then inserted as a section of the issue."""

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import DAY, HOUR, CommentId, Duration, Instant, Language
from bot.features.agents.sessions.inbounds import SessionCalled, SessionVerb
from bot.features.plans.drafts import handlers
from bot.features.plans.drafts.comment_check import find_text_flaw
from bot.features.plans.drafts.facts import DraftEndReason
from bot.features.plans.drafts.texts import TEXTS
from bot.features.plans.drafts.watchers.session_watcher import SessionWatcher
from bot.features.plans.drafts.writers.session_notes_writer import MAX_SECTION_CHARS, update_session_part
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, LateWrite, Rule
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.record.draft_keys import make_notes_place
from bot.record.payload import Received
from bot.record.session import Note, NoteKind, SessionId, YjsRangeErasure
from bot.state import snapshot
from bot.state.feature_tables.claims import TERMINAL_HOLDER
from bot.state.feature_tables.sessions import SESSIONS, SessionContents
from bot.text.section import find_section, strip_sections
from tests.features.plans.drafts.drafts_harness import (
    DOCS,
    PLAN,
    list_draft_endings,
    list_plan_proposals,
    read_theory_section,
    start_with_plan,
    start_with_proposal,
)
from tests.features.plans.drafts.findings_harness import AGAIN, APPROVE, HERE, say
from tests.orchestrator.sync.outages_harness import make_offline_wait
from tests.replica.bugs_harness import list_parked_reasons
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

CLOSE, SESSION = "/ecos session --close", SessionId("1f0c7a2e")


def noted(harness: ReplicaHarness, *notes: str) -> list[CommentId]:
    say(harness, "/ecos session --create-distributed")
    return say(harness, *(f"/ecos session --finding {finding}" for finding in notes))


def closed(harness: ReplicaHarness, *notes: str) -> ReplicaHarness:
    noted(harness, *notes)
    say(harness, CLOSE)
    return harness


def findings(harness: ReplicaHarness) -> str:
    found = find_section(harness.get_body(HERE), "findings")
    return found.content if found else ""


def stored(harness: ReplicaHarness, words: str) -> bool:
    return any(words in text for text in harness.history.get_texts(harness.proposed_texts).values())


def edit(harness: ReplicaHarness, old: str, new: str) -> None:
    comment = [comment for comment in harness.list_own_comments(HERE) if APPROVE in comment.body][-1]
    harness.edit_comment("anna", comment.id, comment.body.replace(old, new))
    harness.run_until_idle()


def note(text: str, kind: NoteKind = NoteKind.FINDING) -> Note:
    return Note(Instant(0), f"scout/{text}", "scout", kind, text)


def test_session_findings_wait_for_an_open_draft_and_get_their_own_section() -> None:
    harness = closed(start_with_proposal(), "cold cache")
    assert len(list_plan_proposals(harness)) == 1
    harness.crash_and_restart()
    say(harness, APPROVE, APPROVE, "/ecos why")
    assert len(list_plan_proposals(harness)) == 2
    assert "- `@anna`: cold cache" in findings(harness)
    assert "Its section of findings comes from" in harness.list_reply_texts(HERE)[-1]
    assert strip_sections(harness.get_body(HERE)) == PLAN
    saved = snapshot.serialize_state(harness.state)
    assert snapshot.serialize_state(snapshot.deserialize_state(saved)) == saved

    say(harness, "/ecos undo findings")
    assert read_theory_section(harness)
    assert not findings(harness)
    assert not stored(harness, "Findings and decisions")
    again = replay_decisions(harness.history.read(), harness.proposed_texts.get)
    assert {replayed.outcome for replayed in again} <= {ReplayOutcome.SAME, ReplayOutcome.VOID}


def test_findings_coexist_with_another_draft_and_return_only_on_request_once_rejected() -> None:
    harness = closed(start_with_plan(), "cold cache")
    say(harness, DOCS, "/ecos reject", "/ecos reject")
    assert ["cold cache" in proposal for proposal in list_plan_proposals(harness)] == [True, False]
    say(harness, AGAIN, DOCS, APPROVE, APPROVE)
    assert "cold cache" in findings(harness)


@pytest.mark.guard
def test_second_session_keeps_earlier_approved_findings_and_manual_edits() -> None:
    harness = closed(ReplicaHarness(), "cold cache", "slow disk")
    edit(harness, "cold", "warm")
    say(harness, APPROVE)
    harness.edit_body("anna", HERE, harness.get_body(HERE).replace("slow", "full"))
    say(closed(harness, "old index"), APPROVE)
    assert all(finding in findings(harness) for finding in ("warm cache", "full disk", "old index"))


@pytest.mark.long
def test_findings_drafted_from_an_open_session_are_not_duplicated_when_the_session_closes() -> None:
    harness = ReplicaHarness()
    noted(harness, "cold cache")
    say(harness, AGAIN, APPROVE, "/ecos session --decision warm it", CLOSE, APPROVE)
    assert findings(harness).count("cold cache") == findings(harness).count("warm it") == 1


@pytest.mark.parametrize("draft_id", ["0000000a", "0000000c"], ids=["like a review comment", "like no comment"])
def test_search_for_deleted_comments_leaves_the_notes_of_a_draft_alone(draft_id, monkeypatch) -> None:
    monkeypatch.setattr(handlers, "make_draft_id", lambda *_: draft_id)
    harness = closed(start_with_plan(), "cold cache")
    harness.comment("anna", HERE, "A remark, so that the thread is compared")
    make_offline_wait(harness)(7 * DAY)
    harness.crash_and_restart()
    harness.wait(HOUR)

    assert list_parked_reasons(harness) == []
    place = make_notes_place(draft_id, harness.get_item_id(HERE))
    assert harness.history.find_texts_at_place(place, harness.state.applied_index, 1)


def test_session_without_findings_produces_no_draft() -> None:
    harness = ReplicaHarness()
    noted(harness)
    say(harness, "/ecos session --note hello", CLOSE, AGAIN, f"{AGAIN} --auto-update")
    assert not list_plan_proposals(harness)
    assert sum("Nothing to propose" in reply for reply in harness.list_reply_texts(HERE)) == 1
    assert "do not apply" in harness.list_reply_texts(HERE)[-1]


@pytest.mark.parametrize("approval_first", [False, True])
def test_deleted_session_note_is_removed_from_draft_thread_and_ledger(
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
        harness.comment("anna", HERE, APPROVE)
    harness.run_until_idle()
    assert list_draft_endings(harness) == [DraftEndReason.STALE]
    assert not stored(harness, "hunter2")
    assert "hunter2" not in "".join((harness.get_body(HERE), *harness.list_reply_texts(HERE)))
    (rest,) = list_plan_proposals(harness)
    assert "cold cache" in rest


def test_session_notes_are_reread_after_an_outage_and_after_an_erasure() -> None:
    answers = [None, SessionContents((note("hunter2"),), unheard=1), SessionContents(unheard=2)]

    async def read(_: SessionId, until: Instant | None = None) -> SessionContents:
        if (answer := answers.pop(0)) is None:
            raise Outage("the disk is busy")
        return answer

    harness = closed(ReplicaHarness(SimulationSettings(session=read)))
    harness.wait(ReplicaLimits().first_retry).run_until_idle()
    assert "hunter2\n\nNotes may be missing: 1" in list_plan_proposals(harness)[0]
    (name,) = SESSIONS.of(harness.state)
    call = SessionCalled(
        harness.get_item_id(HERE), SessionVerb.ERASE, name, TERMINAL_HOLDER, erasures=(YjsRangeErasure(7, 0, 1),)
    )
    harness.propose(Received(call), "erase")
    harness.run_until_idle()
    assert not list_plan_proposals(harness)
    assert not stored(harness, "hunter2")
    assert "Notes may be missing: 2" in harness.list_reply_texts(HERE)[-1]


@pytest.mark.long
def test_findings_wait_while_the_thread_is_muted_and_expire_once() -> None:
    harness = ReplicaHarness(SimulationSettings(limits=ReplicaLimits(expiry=HOUR)))
    noted(harness, "cold cache")
    say(harness, "/ecos mute for 1h", CLOSE)
    assert not list_plan_proposals(harness)
    harness.wait(3 * HOUR).run_until_idle()
    assert len(list_plan_proposals(harness)) == 1
    assert list_draft_endings(harness) == [DraftEndReason.EXPIRED]


@pytest.mark.long
def test_an_open_proposal_of_findings_does_not_hold_up_updates() -> None:
    harness = start_with_proposal(f"{DOCS} --auto-update")
    say(harness, APPROVE)
    closed(harness, "cold cache").edit_body("anna", HERE, harness.get_body(HERE).replace("everything", "much", 1))
    harness.wait(2 * ReplicaLimits().redraft).run_until_idle()
    assert "A theory of much" in (read_theory_section(harness) or "")


@pytest.mark.parametrize("again", [pytest.param(False, marks=pytest.mark.long), True])
def test_delayed_write_of_one_section_does_not_remove_another_section(again: bool) -> None:
    """The next try is refused for a while. A new approval replaces it, and is queued behind the other section."""
    late = Rule(LateWrite(Duration(30_000)), "PATCH", "/issues/29")
    busy = Rule(ErrorStatus(502), "PATCH", "/issues/29", times=4)
    harness = ReplicaHarness(plan=FaultSchedule(rules=(late, busy)))
    harness.edit_body("anna", HERE, PLAN)
    say(harness, DOCS)
    closed(harness, "cold cache")
    for command in (APPROVE, APPROVE, DOCS, APPROVE)[: 4 if again else 2]:
        harness.wait(6_000)
        harness.comment("anna", HERE, command)
    harness.run_until_idle()
    assert "cold cache" in findings(harness)
    assert read_theory_section(harness)


@pytest.mark.long
@pytest.mark.parametrize("kept", [0, 1])
def test_findings_are_proposed_exactly_once_despite_a_leader_crash(kept: int) -> None:
    calm = ReplicaHarness()
    noted(calm, "cold cache")
    first = len(calm.effects)
    say(calm, CLOSE, APPROVE)
    for moment in range(first, len(calm.effects)):
        harness = closed(ReplicaHarness(SimulationSettings(crashes=frozenset({moment}), kept=kept)), "cold cache")
        say(harness, APPROVE)
        assert len(list_plan_proposals(harness)) == findings(harness).count("cold cache") == 1, moment


@pytest.mark.parametrize("language", Language)
def test_session_notes_are_escaped_and_notes_over_the_size_limit_are_counted(language: Language) -> None:
    active = ("@tom", "#31", "GH-31", "https://x.test", "[a](b)", "<!-- ecos:end", "\n# a", "```", "\u202e", " abc1234")
    notes = (note(" fixes ".join(active)), *(note(f"{n} " + "word " * 100) for n in range(50)))
    contents = SessionContents((*notes, note("the last", NoteKind.DECISION)), unheard=1)
    text, shown = update_session_part("", SESSION, contents, TEXTS[language])
    assert [shown_note.text for shown_note in shown[:2]] == ["the last", notes[0].text]
    assert [markup for markup in active if markup in text] == []
    assert find_text_flaw(text) is None, "people can edit it"
    assert f" {52 - len(shown)} " in text.split("…")[-1]
    assert f"`ecos session --show {SESSION}`" in text

    full, shown = update_session_part("x" * MAX_SECTION_CHARS, SESSION, contents, TEXTS[language])
    assert full.startswith("x" * MAX_SECTION_CHARS)
    assert not shown
