"""The tools for sessions, with both strategies, on virtual time."""

import json
from typing import Any

import pytest

from bot.errors import UserMistake
from bot.features.claims.tools.arguments import Context
from bot.features.sessions.tools.arguments import (
    SessionClose,
    SessionCreate,
    SessionErase,
    SessionJoin,
    SessionList,
    SessionNote,
    SessionRestore,
    SessionShow,
)
from bot.features.sessions.yjs import service
from bot.features.sessions.yjs.store import EditStore
from bot.messaging.events.formats import format_timestamp
from tests.features.claims.harness import AgentHarness

PLAN = "WAZAA#29"


@pytest.fixture(params=["eventual-consistency", "strong"])
def harness(request: pytest.FixtureRequest) -> AgentHarness:
    harness = AgentHarness()
    assert harness.call("ada", SessionCreate(PLAN, request.param))["sync_strategy"] == request.param
    return harness


def texts(entries: list[Any]) -> list[str]:
    return [one["text"] for one in entries]


def test_the_next_agent_finds_what_the_last_one_left(harness: AgentHarness) -> None:
    harness.says("anna", "WAZAA#31", "Part of #29")
    harness.call("ada", SessionNote(PLAN, "It is the cache", "finding"))
    harness.call("ada", SessionNote(PLAN, "Fix the cache", "doing"))
    harness.call("ada", SessionNote(PLAN, "half done"))
    harness.die()
    harness.settle()

    context = harness.call("bob", Context("WAZAA#31"))
    assert texts(context["session_notes"]) == ["Fix the cache", "It is the cache", "half done"]
    assert "you joined it" in harness.call("bob", SessionCreate(PLAN))["message"]
    done = harness.call("bob", SessionNote(PLAN, "fix  the cache", "done"))
    assert done["message"].endswith("The task was doing, by ada.")
    shown = harness.call("bob", SessionJoin(context["sessions"][0]["session"]))
    assert [(one["status"], one["by"]) for one in shown["tasks"]] == [("done", "bob")]
    assert [(*one.values(),) for one in shown["participants"]] == [("ada", False), ("bob", True)]

    harness.call("terminal", SessionErase(PLAN, done["id"]))
    assert not harness.call("ada", SessionShow(PLAN))["tasks"]
    assert "will be proposed" in harness.call("bob", SessionClose(PLAN))["message"]
    assert [one["status"] for one in harness.call("ada", SessionList())["sessions"]] == ["closed"]
    with pytest.raises(UserMistake, match="closed"):
        harness.call("ada", SessionNote(PLAN, "late"))


def test_the_past_is_shown_and_copied_without_what_was_erased(harness: AgentHarness) -> None:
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
        with pytest.raises(UserMistake, match="maintain rights"):
            harness.call("bob", SessionErase(PLAN, what))
    harness.call("ada", SessionErase(PLAN, secret["id"]))
    harness.call("bob", SessionNote(PLAN, "new"))
    assert texts(harness.call("bob", SessionShow(past["session"]))["notes"]) == ["new", "first"]
    assert texts(harness.call("bob", SessionShow(secret["session"], then))["notes"]) == ["first"]


def test_who_joins_is_told_of_too_few_replicas() -> None:
    (harness := AgentHarness()).call("ada", SessionCreate(PLAN))
    said = harness.call("bob", SessionCreate(PLAN, replicas=3))["message"]
    assert "you joined it. 3 replicas were asked for, and this ecos has 1" in said


def test_wrong_input_says_what_to_do() -> None:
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
    assert [len(one) for one in warned] == [0] * 8 + [1] * 2
    with pytest.raises(UserMistake, match="nothing was stored"):
        harness.call("ada", SessionNote(PLAN, "x" * 1_000))
    shown = harness.call("ada", SessionShow(PLAN, size=4_000))
    assert len(json.dumps(shown)) <= 4_000
    assert len(shown["notes"]) + shown["left_out"]["notes"] == shown["counts"]["notes"] == 10


def test_erasing_all_of_a_copy_leaves_the_original(harness: AgentHarness) -> None:
    original = harness.call("ada", SessionNote(PLAN, "first"))["session"]
    one, two = (
        harness.call("ada", SessionRestore(original, "2100-01-01"))["session"] for _ in "12"
    )
    harness.call("terminal", SessionErase(one, "all"))
    assert texts(harness.call("ada", SessionShow(original))["notes"]) == ["first"]
    assert two in harness.call("terminal", SessionErase(original, "all"))["message"]
    assert not harness.call("ada", SessionShow(two))["notes"]


def test_a_note_of_a_comment_is_not_erased_alone(harness: AgentHarness) -> None:
    harness.says("anna", PLAN, "/ecos session --note secret\n/ecos session --finding keep")
    (note,) = harness.call("ada", SessionShow(PLAN))["notes"]
    with pytest.raises(UserMistake, match="delete its comment"):
        harness.call("terminal", SessionErase(PLAN, note["id"]))


def test_a_restore_ends_without_its_caller(harness: AgentHarness) -> None:
    original, logged = (
        harness.call("ada", SessionNote(PLAN, "first"))["session"],
        len(harness.payloads()),
    )
    restoring = harness.begin("ada", SessionRestore(PLAN, "2100-01-01"))
    while len(harness.payloads()) == logged:
        harness.step()
    assert restoring.cancel()
    harness.settle()
    shown = harness.call("ada", SessionShow(PLAN))
    assert (shown["session"] != original, texts(shown["notes"])) == (True, ["first"])


def test_a_ledger_without_its_documents_is_noticed() -> None:
    harness = AgentHarness()
    assert not harness.call("ada", SessionCreate(PLAN))["warnings"]
    harness._edits = EditStore(None)
    harness.die()
    assert "FILE.sessions" in harness.call("ada", SessionShow(PLAN))["warnings"][0]


def test_a_finding_of_a_session_and_its_copy_is_approved_once(harness: AgentHarness) -> None:
    harness.call("ada", SessionNote(PLAN, "It is the cache", "finding"))
    harness.call("ada", SessionRestore(PLAN, "2100-01-01"))
    for words in ("In the copy", "In the original"):
        harness.call("ada", SessionNote(PLAN, words, "finding"))
        harness.call("ada", SessionClose(PLAN))
        harness.settle()
        harness.says("anna", PLAN, "/ecos approve")
    assert [harness.text(PLAN).count(one) for one in ("It is the cache", "In the ")] == [1, 2]
