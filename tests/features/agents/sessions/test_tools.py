"""The tools for sessions, with both strategies, on virtual time."""

import json
from typing import Any

import pytest

from bot.basics.errors import UserMistake
from bot.features.agents.sessions.tools.arguments import (
    SessionClose,
    SessionCreate,
    SessionErase,
    SessionJoin,
    SessionList,
    SessionNote,
    SessionRestore,
    SessionShow,
)
from bot.features.agents.sessions.yjs import service
from bot.features.agents.sessions.yjs.store import EditStore
from bot.messaging.events.formats import format_timestamp
from bot.runner_api.agent_tools import Context
from tests.features.agents.claims.harness import AgentHarness

pytestmark = pytest.mark.slow

PLAN = "WAZAA#29"


@pytest.fixture(params=["eventual-consistency", "strong"])
def harness(request: pytest.FixtureRequest) -> AgentHarness:
    harness = AgentHarness()
    assert harness.call("ada", SessionCreate(PLAN, request.param))["sync_strategy"] == request.param
    return harness


def texts(entries: list[Any]) -> list[str]:
    return [entry["text"] for entry in entries]


def test_second_agent_sees_and_continues_the_first_agents_session_after_a_restart(harness: AgentHarness) -> None:
    harness.comment_and_settle("anna", "WAZAA#31", "Part of #29")
    harness.call("ada", SessionNote(PLAN, "It is the cache", "finding"))
    harness.call("ada", SessionNote(PLAN, "Fix the cache", "doing"))
    harness.call("ada", SessionNote(PLAN, "half done"))
    harness.crash_and_restart()
    harness.settle()

    context = harness.call("bob", Context("WAZAA#31"))
    assert texts(context["session_notes"]) == ["Fix the cache", "It is the cache", "half done"]
    assert "you joined it" in harness.call("bob", SessionCreate(PLAN))["message"]
    done = harness.call("bob", SessionNote(PLAN, "fix  the cache", "done"))
    assert done["message"].endswith("The task was doing, by ada.")
    shown = harness.call("bob", SessionJoin(context["sessions"][0]["session"]))
    assert [(task["status"], task["by"]) for task in shown["tasks"]] == [("done", "bob")]
    assert [(*participant.values(),) for participant in shown["participants"]] == [("ada", False), ("bob", True)]

    harness.call("terminal", SessionErase(PLAN, done["id"]))
    assert not harness.call("ada", SessionShow(PLAN))["tasks"]
    assert "will be proposed" in harness.call("bob", SessionClose(PLAN))["message"]
    assert [session["status"] for session in harness.call("ada", SessionList())["sessions"]] == ["closed"]
    with pytest.raises(UserMistake, match="closed"):
        harness.call("ada", SessionNote(PLAN, "late"))


def test_session_is_shown_and_restored_at_a_past_time_without_erased_notes(harness: AgentHarness) -> None:
    harness.call("ada", SessionNote(PLAN, "first"))
    secret = harness.call("ada", SessionNote(PLAN, "secret"))
    then = format_timestamp(harness.now)
    harness.settle()
    harness.call("bob", SessionJoin(PLAN))
    harness.call("bob", SessionNote(PLAN, "later", "finding"))

    for asked in (SessionShow(PLAN, then), SessionRestore(PLAN, then)):
        past = harness.call("bob", asked)
        assert (texts(past["notes"]), past["findings"]) == (["secret", "first"], [])
        assert past["since"] == "Since then: 1 finding by bob; bob joined."
    for what in (secret["id"], "all"):
        with pytest.raises(UserMistake, match="maintain access"):
            harness.call("bob", SessionErase(PLAN, what))
    harness.call("ada", SessionErase(PLAN, secret["id"]))
    harness.call("bob", SessionNote(PLAN, "new"))
    assert texts(harness.call("bob", SessionShow(past["session"]))["notes"]) == ["new", "first"]
    assert texts(harness.call("bob", SessionShow(secret["session"], then))["notes"]) == ["first"]


def test_joining_agent_is_told_when_fewer_replicas_exist_than_requested() -> None:
    (harness := AgentHarness()).call("ada", SessionCreate(PLAN))
    said = harness.call("bob", SessionCreate(PLAN, replicas=3))["message"]
    assert "you joined it. 3 replicas were asked for, and this ecos has 1" in said


def test_invalid_session_tool_input_gets_an_error_that_says_how_to_fix_it() -> None:
    (harness := AgentHarness()).call("ada", SessionCreate(PLAN))
    for asked, said in (
        (SessionCreate("WAZAA#31", replicas=3), "this ecos has 1: leave the number out"),
        (SessionShow("WAZAA#31"), "create one first"),
        (SessionShow("nope"), "give its id"),
        (SessionShow(PLAN, "yesterday"), "write 2025-11-05T20:00:00Z"),
        (SessionShow(PLAN, "0001-01-01"), "give a later time"),
        (SessionNote(PLAN, " "), "1 to 4,000 characters"),
        (SessionErase(PLAN, "x"), "give a note's id"),
    ):
        with pytest.raises(UserMistake, match=said):
            harness.call("ada", asked)


def test_a_warning_comes_before_the_session_is_full(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(service, "MAX_SESSION_BYTES", 12_500)
    (harness := AgentHarness()).call("ada", SessionCreate(PLAN))
    warned = [harness.call("ada", SessionNote(PLAN, "x" * 1_000))["warnings"] for _ in range(10)]
    assert [len(warnings) for warnings in warned] == [0] * 8 + [1] * 2
    with pytest.raises(UserMistake, match="nothing was stored"):
        harness.call("ada", SessionNote(PLAN, "x" * 1_000))
    shown = harness.call("ada", SessionShow(PLAN, size=4_000))
    assert len(json.dumps(shown)) <= 4_000
    assert len(shown["notes"]) + shown["left_out"]["notes"] == shown["counts"]["notes"] == 10


def test_erasing_a_session_copy_keeps_the_original_but_erasing_the_original_clears_copies(
    harness: AgentHarness,
) -> None:
    original = harness.call("ada", SessionNote(PLAN, "first"))["session"]
    first_copy, second_copy = (harness.call("ada", SessionRestore(original, "2100-01-01"))["session"] for _ in "12")
    harness.call("terminal", SessionErase(first_copy, "all"))
    assert texts(harness.call("ada", SessionShow(original))["notes"]) == ["first"]
    assert second_copy in harness.call("terminal", SessionErase(original, "all"))["message"]
    assert not harness.call("ada", SessionShow(second_copy))["notes"]


def test_erasing_a_note_from_a_comment_is_refused_with_advice_to_delete_the_comment(harness: AgentHarness) -> None:
    harness.comment_and_settle("anna", PLAN, "/ecos session --note secret\n/ecos session --finding keep")
    (note,) = harness.call("ada", SessionShow(PLAN))["notes"]
    with pytest.raises(UserMistake, match="delete its comment"):
        harness.call("terminal", SessionErase(PLAN, note["id"]))


def test_session_restore_completes_after_its_caller_cancels(harness: AgentHarness) -> None:
    original, logged = (harness.call("ada", SessionNote(PLAN, "first"))["session"], len(harness.list_payloads()))
    restoring = harness.start_call("ada", SessionRestore(PLAN, "2100-01-01"))
    while len(harness.list_payloads()) == logged:
        harness.step()
    assert restoring.cancel()
    harness.settle()
    shown = harness.call("ada", SessionShow(PLAN))
    assert (shown["session"] != original, texts(shown["notes"])) == (True, ["first"])


def test_session_show_warns_when_the_document_database_is_lost() -> None:
    harness = AgentHarness()
    assert not harness.call("ada", SessionCreate(PLAN))["warnings"]
    harness._edits = EditStore(None)
    harness.crash_and_restart()
    assert "FILE.sessions" in harness.call("ada", SessionShow(PLAN))["warnings"][0]


def test_finding_shared_by_a_session_and_its_copy_is_added_to_the_plan_once(harness: AgentHarness) -> None:
    harness.call("ada", SessionNote(PLAN, "It is the cache", "finding"))
    harness.call("ada", SessionRestore(PLAN, "2100-01-01"))
    for words in ("In the copy", "In the original"):
        harness.call("ada", SessionNote(PLAN, words, "finding"))
        harness.call("ada", SessionClose(PLAN))
        harness.settle()
        harness.comment_and_settle("anna", PLAN, "/ecos approve")
    assert [harness.get_body(PLAN).count(finding) for finding in ("It is the cache", "In the ")] == [1, 2]
