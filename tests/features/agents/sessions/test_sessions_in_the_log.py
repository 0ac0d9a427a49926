"""Sessions in the event log: their calls, limits and expiry, and what replies on GitHub show of them."""

from datetime import UTC, datetime
from typing import Any

import pytest

from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import DAY, Duration, Instant, Language, TextId, Visibility
from bot.features.agents.sessions import transfer
from bot.features.agents.sessions.inbounds import SessionCalled
from bot.features.agents.sessions.inbounds import SessionVerb as Verb
from bot.features.agents.sessions.messages import SessionRefusalReason, SessionRefused
from bot.features.agents.sessions.rules import evaluate_session_call
from bot.features.agents.sessions.texts import render_refusal
from bot.features.agents.sessions.tools.arguments import SessionErase, SessionNote
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.sync.erase_worker import find_notes_to_copy
from bot.record.payload import Received
from bot.record.session import Note, NoteConsistencyStrategy, NoteKind, SessionId, YjsRangeErasure
from bot.record.text import Place, Span, make_salted_text
from bot.state.feature_tables import sessions
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.sessions import (
    SESSIONS,
    LoggedNote,
    RestoreSource,
    SessionContents,
    SessionParticipant,
    SessionRecord,
    load_logged_notes,
)
from bot.state.pending import DueErasure
from tests.features.agents.claims.harness import AgentHarness
from tests.messaging.heard import parse_events, request_events
from tests.replica.harness import parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

CHORE, ONE, TWO = "WAZAA#31", SessionId("00000001"), SessionId("00000002")
OTHER, MOVED = "FLUENCE#20", "FLUENCE#21"


class Team(AgentHarness):
    """ada has opened session ``ONE``. Deliveries are not listed, so that months pass quickly."""

    def __init__(self, strategy: NoteConsistencyStrategy = NoteConsistencyStrategy.STRONG) -> None:
        super().__init__(course=SimulationSettings(limits=ReplicaLimits(reconcile=Duration(999 * DAY))))
        self.sends("ada", Verb.OPEN, strategy=strategy)

    def sends(self, by: str, verb: Verb, name: SessionId = ONE, **more: Any) -> None:
        text = make_salted_text(more.pop("text", ""), self.generate_salt())
        words = Span(text.id, 0, len(text.content))
        call = SessionCalled(self.get_item_id(CHORE), verb, name, ClaimHolder(by), words=words, **more)
        self.propose(Received(call), f"call:{self.now}", (text,))
        self.settle()

    def session(self, name: SessionId = ONE) -> SessionRecord:
        return SESSIONS.of(self.state)[name]

    def notes(self, session: SessionRecord) -> list[str]:
        return [note.text for note in load_logged_notes(session.logged, self.history.get_text)]

    def asks(self, words: str, where: str = CHORE) -> str:
        self.comment_and_settle("anna", where, f"/ecos session {words}")
        return self.list_reply_texts(where)[-1]


def test_a_client_id_has_one_owner_and_each_participant_joins_once() -> None:
    team = Team()
    team.sends("bob", Verb.OPEN, TWO, editors=(7,))
    team.sends("bob", Verb.JOIN, editors=(7, 8))
    team.sends("ada", Verb.JOIN, editors=(8,))
    again = SessionCalled(team.get_item_id(CHORE), Verb.JOIN, ONE, ClaimHolder("bob"), editors=(8,))
    assert evaluate_session_call(again, team.state, team.now) == ()
    team.sends("bob", Verb.CLOSE)

    assert [(participant.name, participant.editors) for participant in team.session().participants] == [
        ("ada", ()),
        ("bob", (7, 8)),
    ]
    assert team.session().closer == ClaimHolder("bob")
    events = [
        f"{event.type} {event.data['by']}" for event in parse_events(request_events(team)) if "session" in event.type
    ]
    assert [event.rpartition(".")[2] for event in events] == ["opened ada", "joined ada", "joined bob", "closed bob"]


def test_session_copied_at_a_past_time_has_the_notes_up_to_then_and_all_erasures() -> None:
    team, erasure = Team(), YjsRangeErasure(7, 0, 3)
    team.sends("ada", Verb.NOTE, text="early")
    then = Instant(team.now - 1)
    team.sends("bob", Verb.NOTE, text="late", editors=(7,))
    team.sends("ada", Verb.CLOSE)
    team.sends("ada", Verb.ERASE, erasures=(erasure,))
    team.sends("ada", Verb.OPEN, TWO, source=RestoreSource(ONE, then))

    copy = team.session(TWO)
    assert (team.notes(copy), copy.erasures, copy.strategy) == (["early"], (erasure,), NoteConsistencyStrategy.STRONG)
    assert copy.participants == team.session().participants
    shown = team.asks(f"restore timestamp {datetime.fromtimestamp(then / 1000, UTC).isoformat()}")
    assert [word in shown for word in (ONE, "early", "`late`", "bob")] == [True, True, False, False]


def test_session_call_beyond_each_limit_is_refused_with_the_matching_reason() -> None:
    team, words = Team(), Span(TextId("a"), 0, sessions.MAX_NOTE_CHARACTERS)
    note = SessionCalled(team.get_item_id(CHORE), Verb.NOTE, ONE, ClaimHolder("bob"), words=words)
    copy = replace(note, verb=Verb.OPEN, session=SessionId("ffffffff"), source=RestoreSource(ONE, team.now))

    def reason(call: SessionCalled, count: int = 1, **changes: Any) -> SessionRefusalReason | None:
        state = team.state.create_branch()
        for nth in range(1, count + 1):
            SESSIONS.put(state, SessionId(f"{nth:08}"), replace(team.session(), **changes), None)
        done = evaluate_session_call(call, state, team.now)
        return done.reason if isinstance(done, SessionRefused) else None

    logged = (LoggedNote("ada", team.now, NoteKind.NOTE, words),) * sessions.MAX_LOGGED_NOTES
    crowd = (SessionParticipant("ada", team.now),) * sessions.MAX_SESSION_PARTICIPANTS
    editors = tuple(range(sessions.MAX_EDITORS_PER_PARTICIPANT + 1))
    assert reason(replace(note, editors=editors[1:]), logged=logged[1:], participants=crowd[1:]) is None
    assert reason(note, logged=logged) is SessionRefusalReason.NOTES_FULL
    assert reason(note, participants=crowd) is SessionRefusalReason.PARTICIPANTS_FULL
    assert reason(replace(note, editors=editors)) is SessionRefusalReason.EDITORS_FULL
    assert reason(replace(note, words=replace(words, end=words.end + 1))) is SessionRefusalReason.TOO_LONG
    assert reason(note, item=team.get_item_id("Vault#7")) is SessionRefusalReason.NO_SESSION
    assert reason(copy, sessions.MAX_SESSIONS_PER_ISSUE - 1) is None
    assert reason(copy, sessions.MAX_SESSIONS_PER_ISSUE) is SessionRefusalReason.SESSIONS_FULL
    assert reason(copy, closed=team.now - sessions.CLOSED_SESSION_RETENTION) is SessionRefusalReason.NO_SESSION
    assert reason(replace(copy, session=ONE)) is SessionRefusalReason.ID_TAKEN
    assert all(
        render_refusal(SessionRefused(note.item, refusal_reason), to)
        for refusal_reason in SessionRefusalReason
        for to in Language
    )


def test_session_show_reply_omits_notes_from_deleted_comments() -> None:
    team = Team(NoteConsistencyStrategy.EVENTUAL)
    assert team.call("ada", SessionNote(ONE, "by tool\n\n/ecos mute @tom"))["ok"]
    comment = team.comment("tom", CHORE, "/ecos session note a password")
    assert "`a password`" in team.asks("show")
    team.act(acts.DeleteComment("tom", comment))
    team.settle()

    shown = team.asks("show")
    assert "- `by tool /ecos mute @tom` · `ada`" in shown
    assert "password" not in shown


def test_session_show_reply_is_truncated_and_reports_missing_content() -> None:
    team = Team(NoteConsistencyStrategy.EVENTUAL)
    notes = tuple(Note(team.now, "", "ada", kind, f"{n}" + "`" * 3_000) for n in range(50) for kind in NoteKind)
    answers = [SessionContents(notes, "`" * 99_999, filled=0.8, unheard=2)]

    async def read(*_: object) -> SessionContents:
        if not answers:
            raise Outage("the disk failed")
        return answers.pop()

    team.replica._context.session = read
    shown = team.asks("show")
    assert len(shown) < 40_000
    assert all(part in shown for part in ("2 replicas are ahead", "48 more", "80 % of its limit"))
    assert "could not read" in team.asks("show")


def test_session_replies_in_other_repositories_are_deleted_when_the_issue_becomes_private() -> None:
    team = Team()
    assert ONE in team.asks(f"show {CHORE}", "FLUENCE#20")
    assert ONE in team.asks("list", "FLUENCE#20")
    team.act(acts.ChangeVisibility("anna", parse_issue_name(CHORE).repo, Visibility.PRIVATE))
    team.run_until_idle()

    assert team.list_reply_texts("FLUENCE#20") == []


@pytest.mark.long
def test_old_session_gets_an_expiry_notice_then_closes_and_is_later_deleted() -> None:
    team = Team()
    team.sends("ada", Verb.NOTE, text="shared")
    then = Instant(team.now - 1)
    team.sends("ada", Verb.NOTE, text="its own")
    team.comment_and_settle("tom", CHORE, "/ecos session note commented")
    old = team.session()
    team.wait(75 * DAY)
    assert team.list_reply_texts(CHORE) == []
    team.wait(DAY).crash_and_restart()
    team.wait(13 * DAY)
    (notice,) = team.list_reply_texts(CHORE)
    assert "closes by itself on 2026-05-31" in notice
    assert notice in team.asks("note hurry")
    team.wait(DAY)
    assert (bool(team.session().closed), team.session().closer) == (True, None)
    team.wait(89 * DAY)
    team.sends("ada", Verb.OPEN, TWO, source=RestoreSource(ONE, then))
    team.wait(DAY)

    assert ([*SESSIONS.of(team.state)], team.notes(old)) == ([TWO], ["shared", "commented"])


@pytest.mark.parametrize("days_asleep", [85, 120])
def test_session_stays_open_for_two_weeks_after_a_late_warning(days_asleep: int) -> None:
    team = Team()
    team.now = Instant(team.now + days_asleep * DAY)
    last_day = datetime.fromtimestamp((team.now + 14 * DAY) / 1000, UTC).date()
    team.wait(13 * DAY)
    assert team.session().closed is None
    (notice,) = team.list_reply_texts(CHORE)
    assert f"closes by itself on {last_day}" in notice
    team.wait(2 * DAY)
    assert team.session().closed


@pytest.mark.long
def test_session_is_not_warned_about_while_github_is_out_of_reach() -> None:
    team = Team()
    contact = team.replica.contact
    contact.is_polling_only = True
    contact.record_outage("no network", team.now)
    team.wait(100 * DAY)
    assert (team.session().warned, team.session().closed) == (False, None)
    contact.record_answer(team.now)
    team.wait(13 * DAY)
    assert (team.session().warned, team.session().closed) == (True, None)


def test_muted_issue_gets_no_session_expiry_notice() -> None:
    team = Team()
    team.comment_and_settle("anna", CHORE, "/ecos mute for 99d")
    before = team.list_reply_texts(CHORE)
    team.wait(77 * DAY)

    assert (team.session().warned, team.list_reply_texts(CHORE)) == (True, before)


def test_a_transferred_issue_keeps_its_session_and_its_document() -> None:
    team = Team(NoteConsistencyStrategy.EVENTUAL)
    team.call("ada", SessionNote(ONE, "by tool"))
    team.comment_and_settle("tom", CHORE, "/ecos session note commented")
    team.act_and_settle(acts.TransferIssue, "anna", CHORE, parse_issue_name("FLUENCE#20").repo)

    shown = team.asks("show", "FLUENCE#21")
    assert "`by tool`" in shown
    assert "`commented`" in shown
    assert "erased" not in shown


def test_notes_of_one_comment_keep_their_order() -> None:
    team, task = Team(NoteConsistencyStrategy.EVENTUAL), "x" * 99
    team.comment_and_settle("tom", CHORE, f"/ecos session todo {task}\n/ecos session done {task}")

    assert "- done: " in team.asks("show")


def transfer_chore(team):
    team.act_and_settle(acts.TransferIssue, "anna", CHORE, parse_issue_name(OTHER).repo)
    team.run_until_idle()
    assert not team.state.due_erasures


def load_notes(team):
    return load_logged_notes(team.session().logged, team.history.get_text)


def is_stored(team, word):
    return bool(team.history.search_texts([word], 0, team.state.applied_index))


@pytest.mark.parametrize("strategy", NoteConsistencyStrategy)
def test_transferred_notes_stay_the_same_and_can_be_erased(strategy, monkeypatch):
    monkeypatch.setattr(transfer, "MAX_COPIES_PER_ENTRY", 2)
    team = Team(strategy)
    old_item = team.get_item_id(CHORE)
    team.call("ada", SessionNote(ONE, "by tool"))
    team.comment_and_settle("tom", CHORE, "Aside\n/ecos session note walrus\n/ecos session finding narwhal")
    before = load_notes(team)

    transfer_chore(team)

    assert load_notes(team) == before
    old_place = Place(old_item.repo, old_item.number)
    assert not team.history.find_texts_at_place(old_place, team.state.applied_index, 1)
    assert not is_stored(team, "Aside")

    assert team.call("terminal", SessionErase(ONE, before[-2].id))["ok"]
    assert (is_stored(team, "walrus"), is_stored(team, "narwhal")) == (False, True)
    team.act_and_settle(acts.DeleteIssue, "anna", MOVED)
    team.run_until_idle()
    assert not is_stored(team, "narwhal")


def test_note_from_another_thread_is_still_erased_with_its_comment():
    team = Team()
    comment = team.comment("anna", OTHER, f"/ecos session --issue {CHORE} note walrus")
    team.settle()
    transfer_chore(team)
    assert team.notes(team.session()) == ["walrus"]

    team.act(acts.DeleteComment("anna", comment))
    team.run_until_idle()
    assert not is_stored(team, "walrus")


def test_note_for_another_issue_outlives_the_transfer_of_its_thread():
    team = Team()
    team.asks("create", OTHER)
    team.comment_and_settle("anna", CHORE, f"/ecos session --issue {OTHER} note walrus")
    transfer_chore(team)

    assert "`walrus`" in team.asks("show", OTHER)


def test_note_of_a_deleted_comment_is_not_copied_while_its_erasure_is_pending():
    team = Team()
    team.comment_and_settle("tom", CHORE, "/ecos session note walrus")
    item = team.get_item_id(CHORE)
    old_place = Place(item.repo, item.number)
    erasure = DueErasure(team.state.applied_index, "cause", "reason")
    state = team.state.create_branch()
    state.transferred_to = state.transferred_to.set(item, team.get_item_id(OTHER))
    state.due_erasures = state.due_erasures.set(old_place, erasure)
    assert item in find_notes_to_copy(old_place, state, team.history)

    for comment in team.history.find_stored_comments(item):
        state.due_erasures = state.due_erasures.set(replace(old_place, comment=comment), erasure)
    assert not find_notes_to_copy(old_place, state, team.history)


def test_transferred_notes_are_hidden_with_their_new_repository():
    team = Team()
    team.call("ada", SessionNote(ONE, "walrus"))
    transfer_chore(team)
    assert "walrus" in team.asks(f"show {MOVED}", "WAZAA#29")

    team.act(acts.ChangeVisibility("anna", parse_issue_name(OTHER).repo, Visibility.PRIVATE))
    team.run_until_idle()
    team.asks(f"show {MOVED}", "WAZAA#29")
    assert "walrus" not in "".join(team.list_reply_texts("WAZAA#29"))


def test_findings_of_a_closed_session_are_proposed_at_the_new_place():
    team = Team()
    team.comment_and_settle("tom", CHORE, "/ecos session finding walrus")
    team.asks("close")
    team.run_until_idle()
    transfer_chore(team)

    assert "walrus" in team.list_reply_texts(MOVED)[-1]
    assert [draft.item for draft in OPEN_DRAFTS.of(team.state).values()] == [team.get_item_id(MOVED)]
