"""What is ready and why, the context of an issue, notes, and discovered issues."""

import json
from typing import Any

import pytest

from bot.agents.tools import Claim, Context, Discovered, Note, Ready, Release
from bot.errors import UserMistake
from bot.features.claims.acts import MOST_NOTES
from bot.features.claims.filing import BUDGET
from bot.lab.sandbox import acts
from bot.log.outcome import OutcomeUnknown
from bot.record import codec
from bot.record.payload import Decided
from bot.text.skills import priority_of
from tests.features.claims.harness import MINUTE, Office
from tests.replica.virtual import Course

CHORE = "WAZAA#31"


def test_the_order_of_what_is_ready() -> None:
    office = Office()
    part = office.open("anna", "WAZAA", "A part", "Part of #29")
    office.says("anna", CHORE, "Part of #29. Depends on DevTools#162")
    office.says("anna", "DevTools#162", "Depends on Extension#1")
    high, urgent = (office.open("anna", "FLUENCE", title) for title in ("High", "Urgent"))
    office.does(acts.AddLabel, "anna", high, "priority: high")
    office.does(acts.AddLabel, "anna", urgent, "P0")
    office.says("rita", "WAZAA#29", "/ecos ready #29")

    assert office.ready() == [urgent, "Extension#1", part, high, "FLUENCE#20"]
    assert office.ready(plan="WAZAA#29") == ["Extension#1", part]
    assert office.ready(plan="WAZAA#29", repository="wazaa") == [part]
    why = office.call("ada", Ready())["ready"][1]["why"]
    assert why.startswith("2 wait for it, 3 steps from gerivdb/WAZAA#29, opened 20")
    assert office.said("WAZAA#29")[0].startswith(
        "**2 ready** · 0 taken · 2 blocked\n\n1. [Extension"
    )
    assert office.call("ada", Claim(CHORE))["reason"] == "blocked"


def test_assignments_from_before_ecos_count() -> None:
    before = Office()
    before.does(acts.Assign, "tom", CHORE, "tom")

    assert Office(store=before.world.store).status(CHORE) == "assigned @tom"


def test_an_upgrade_reads_the_assignments(monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as older:
        older.setattr("bot.webhooks.translate.items.marks", lambda issue: None)
        older.setattr("bot.orchestrator.decide.decision_worker.RULES_VERSION", 3)
        office = Office()
        office.does(acts.Assign, "tom", CHORE, "tom")
    assert office.status(CHORE) == "free"
    with office._life._events.running():
        office._life._start(office.replica.upgrade())
    office.settle()

    assert office.status(CHORE) == "assigned @tom"


@pytest.mark.parametrize(
    ("labels", "priority"),
    [
        ("P0", 0),
        ("🔥 Urgent", 0),
        ("priority/1,low", 1),
        ("high-priority", 1),
        ("P-low", 3),
        ("1,highlight,p", 2),
    ],
)
def test_priority_labels(labels: str, priority: int) -> None:
    assert priority_of(labels.split(",")) == priority


def test_words_of_strangers_come_only_on_request_and_apart() -> None:
    office = Office()
    item = office.open("stranger", "WAZAA", "EVIL title", "EVIL text")
    office.says("stranger", item, "EVIL comment")
    office.says("anna", item, "Part of #29. Use SQLite.")
    plain, whole = (office.call("ada", Context(item, untrusted=one)) for one in (False, True))

    assert json.dumps(whole.pop("untrusted")).count("EVIL") == 3
    assert "EVIL" not in json.dumps([plain, whole, office.call("ada", Ready())])
    assert [one["text"] for one in (*plain["plan"], *plain["decisions"])] == [
        "The plan of all.",
        "Part of #29. Use SQLite.",
    ]
    assert plain["left_out"] == {"untrusted": 2}


def test_a_thousand_notes_and_long_texts() -> None:
    office = Office()
    office.rewrite("anna", CHORE, '"é\n' * 5_000)
    token = office.call("ada", Claim(CHORE))["token"]
    answers = [office.call("ada", Note(CHORE, f"note {nth}")) for nth in range(1_000)]
    assert [one["ok"] for one in answers] == [nth < MOST_NOTES for nth in range(1_000)]
    assert "Nothing was done" in office.call("ada", Release(CHORE, token, "more"))["message"]
    with pytest.raises(UserMistake, match="this one has 10,000,000"):
        office.call("ada", Note(CHORE, "x" * 10_000_000))

    for size in (2_000, 16_000, 1_000_000):
        told = office.call("ada", Context(CHORE, size))
        assert len(json.dumps(told, ensure_ascii=False)) <= size
        assert len(told["notes"]) + told["left_out"].get("notes", 0) == MOST_NOTES
        assert (told["notes"][0]["text"], "cut" in told) == ("note 199", size < 1_000_000)


def test_notes_are_erased_with_their_issue() -> None:
    office = Office()
    office.call("ada", Note(CHORE, "a secret"))
    (text,) = (name for name, words in office.words.items() if words == "a secret")
    office.does(acts.DeleteIssue, "anna", CHORE)

    assert office.history.text(text) is None


def test_a_discovered_issue_is_marked_linked_ready_and_counted() -> None:
    office = Office()
    office.call("ada", Claim(CHORE))
    body = "```\n@anna\n/ecos mute\nDepends on FLUENCE#20"
    assert office.call("ada", Discovered("A flaky test", body))["item"] == "gerivdb/WAZAA#32"
    office.settle()

    assert office.text("WAZAA#32").startswith(
        f"Filed by the agent `ada`. Found while working on #31.\n\n````text\n{body}\n````"
    )
    assert office.links() == {("WAZAA#32", "relates", CHORE)}
    assert "WAZAA#32" in office.ready()
    assert office.call("ada", Discovered("A flaky test", body))["item"] == "gerivdb/WAZAA#32"
    more = [office.call("ada", Discovered(f"Number {nth}"))["ok"] for nth in range(BUDGET)]
    assert more == [True] * (BUDGET - 1) + [False]


@pytest.mark.parametrize("step", range(2, 7))
def test_it_is_filed_once_whenever_ecos_dies(step: int) -> None:
    office = Office()
    office.settle()
    office.course = Course(crashes=frozenset({len(office.effects) + step}), kept=1)
    office.begin("ada", Discovered("Once", item=CHORE))
    office.wait(5 * MINUTE)

    assert office.crashes == 1
    assert [one.title for one in office.world.store.issues.values()].count("Once") == 1
    assert office.links() == {("WAZAA#32", "relates", CHORE)}


def test_the_late_decision_of_a_former_leader_is_not_the_token() -> None:
    office = Office()
    token = office.call("ada", Claim(CHORE))["token"]
    decided = codec.decode(office.history.page(token - 1, 1)[0].entry)
    assert isinstance(decided, Decided)
    office.propose(decided, decided.cause)
    office.flow()

    assert office.desk._calls.token(decided.cause, office.id(CHORE)) == token


def test_a_call_whose_outcome_is_unknown_is_sent_again_and_counts_once(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async def unanswered(batch: Any) -> None:
        monkeypatch.undo()
        await log.append(batch)
        raise OutcomeUnknown("the leader changed")

    office = Office()
    log = office.replica._ports.log
    monkeypatch.setattr(log, "append", unanswered)

    assert office.call("ada", Note(CHORE, "Once"))["ok"]
    assert len(office.call("ada", Context(CHORE))["notes"]) == 1
