"""The auditor passes a correctly played story, and detects later tampering with the journal or the ledger."""

import json
from pathlib import Path
from typing import Any

import pytest

from bot.basics.errors import Misconfigured, UserMistake
from bot.lab.sandbox.stories.story import Expectation
from tests.cli.lab.harness import format_audit_failures, iter_requests_with_effect
from tests.cli.played import JournalLine, PlayedStory

pytestmark = pytest.mark.slow


@pytest.fixture
def played(small: PlayedStory, tmp_path: Path) -> PlayedStory:
    return small.copy(tmp_path)


def first_reply(lines: list[JournalLine]) -> JournalLine:
    written = iter_requests_with_effect(lines, "comment-created")
    return next(line for line in written if "ecos:reply" in line["effect"]["content"])


def test_audit_passes_untampered_story(played: PlayedStory) -> None:
    found = played.audit()

    assert found.failures == ()
    assert (found.duplicates, found.lost, found.parked, found.twins_healed) == (0, 0, 0, 0)
    assert found.links == 4
    assert found.comments == 4
    assert found.deliveries > 6
    assert found.decided >= found.deliveries
    assert found.actions > 8


def test_audit_counts_reply_missing_on_github_as_lost(played: PlayedStory) -> None:
    played.rewrite(lambda lines: [line for line in lines if line is not first_reply(lines)])

    assert played.audit().lost == 1
    assert "reply on octo/docs#3) has a receipt and was never written" in format_audit_failures(played)


def test_audit_counts_reply_posted_twice_as_duplicate(played: PlayedStory) -> None:
    def twice(lines: list[JournalLine]) -> list[JournalLine]:
        twin = json.loads(json.dumps(first_reply(lines)))
        twin["effect"]["id"] += 1_000_000
        return [*lines, twin]

    played.rewrite(twice)

    assert played.audit().duplicates == 1
    assert "shows 2 times" in format_audit_failures(played)


def test_audit_ignores_duplicate_comment_that_was_deleted_again(played: PlayedStory) -> None:
    def healed(lines: list[JournalLine]) -> list[JournalLine]:
        twin = json.loads(json.dumps(first_reply(lines)))
        twin["effect"]["id"] += 1_000_000
        gone = json.loads(json.dumps(twin))
        gone["effect"]["kind"] = "comment-deleted"
        return [*lines, twin, gone]

    played.rewrite(healed)

    assert played.audit().duplicates == 0


@pytest.mark.parametrize("said", ["I was here.", "Me too.\n\n<!-- ecos:reply 0123456789abcdef0123 -->"])
def test_audit_detects_app_comment_without_logged_action(played: PlayedStory, said: str) -> None:
    def stray(lines: list[JournalLine]) -> list[JournalLine]:
        line = json.loads(json.dumps(first_reply(lines)))
        line["effect"] |= {"id": 7, "content": said}
        return [*lines, line]

    played.rewrite(stray)

    assert "comment 7 of the App belongs to no action" in format_audit_failures(played)


def test_audit_detects_reply_text_that_differs_from_the_log(played: PlayedStory) -> None:
    def reworded(lines: list[JournalLine]) -> list[JournalLine]:
        effect = first_reply(lines)["effect"]
        effect["content"] = "Yes." + effect["content"]
        return lines

    played.rewrite(reworded)

    assert "is for another text" in format_audit_failures(played)


def test_audit_detects_roll_up_overwritten_by_a_user(played: PlayedStory) -> None:
    def overwritten(lines: list[JournalLine]) -> list[JournalLine]:
        comment = next(iter_requests_with_effect(lines, "comment-created"))
        edit = json.loads(json.dumps(comment))
        edit["effect"] |= {"kind": "comment-edited", "content": "nothing here", "by": "rita"}
        return [*lines, edit]

    played.rewrite(overwritten)

    assert "the roll-up that octo/docs#3 shows is not that of the last receipt" in format_audit_failures(played)


def test_audit_names_roll_up_logged_as_done_but_never_written(played: PlayedStory) -> None:
    first = "links v1"

    def unwritten(lines: list[JournalLine]) -> list[JournalLine]:
        return [line for line in lines if first not in str((line.get("effect") or {}).get("content"))]

    played.rewrite(unwritten)

    assert "refresh roll-up on octo/docs#3) has a receipt for what was never written" in format_audit_failures(played)


def test_audit_detects_logged_reaction_missing_on_github(played: PlayedStory) -> None:
    played.rewrite(
        lambda lines: [line for line in lines if line is not next(iter_requests_with_effect(lines, "reaction-created"))]
    )

    assert "react eyes on octo/docs#3) has a receipt and does not show" in format_audit_failures(played)


def test_audit_detects_blocked_by_relation_without_logged_decision(played: PlayedStory) -> None:
    def stray(lines: list[JournalLine]) -> list[JournalLine]:
        made = json.loads(json.dumps(next(iter_requests_with_effect(lines, "reaction-created"))))
        made["effect"] |= {"kind": "blocker-added", "content": f"{made['effect']['repo']}#7"}
        return [*lines, made]

    played.rewrite(stray)

    assert "nobody decided that octo/docs#3 is blocked-by octo/docs#7" in format_audit_failures(played)


def test_audit_detects_pinned_reply_without_logged_decision(played: PlayedStory) -> None:
    def stray(lines: list[JournalLine]) -> list[JournalLine]:
        made = json.loads(json.dumps(first_reply(lines)))
        made["effect"] |= {"kind": "comment-pinned"}
        return [*lines, made]

    played.rewrite(stray)

    assert "nobody decided to pin comment" in format_audit_failures(played)


def test_audit_detects_logged_label_missing_on_github(played: PlayedStory) -> None:
    labels = {"label-added"}
    played.rewrite(
        lambda lines: [line for line in lines if not line.get("effect") or line["effect"]["kind"] not in labels]
    )

    assert "the label waiting on octo/docs#3 has a receipt and is off" in format_audit_failures(played)


def test_audit_counts_acknowledged_webhook_missing_from_ledger_as_lost(played: PlayedStory) -> None:
    guid = "00000000-0000-4000-8000-000000000000"
    told = {"type": "event", "at": 0, "guid": guid, "event": "issues", "action": "opened", "copies": 1}
    sent = {"type": "delivery", "at": 0, "guid": guid, "attempt": 1, "status": 202}

    def unheard(lines: list[JournalLine]) -> list[JournalLine]:
        return [told, sent, *lines]

    played.rewrite(unheard)

    assert played.audit().lost == 1
    assert f"{guid} (issues opened), answered 202, is not in the database" in format_audit_failures(played)


def test_audit_detects_undelivered_webhook_missing_from_ledger(played: PlayedStory) -> None:
    guid = "00000000-0000-4000-8000-000000000000"
    told = {"type": "event", "at": 0, "guid": guid, "event": "issues", "action": "opened", "copies": 0}

    played.rewrite(lambda lines: [told, *lines])

    assert "(issues opened), never delivered, is not in the database" in format_audit_failures(played)


def test_audit_ignores_ping_event_missing_from_ledger(played: PlayedStory) -> None:
    before = played.audit().deliveries
    guid = "00000000-0000-4000-8000-000000000000"
    told = {"type": "event", "at": 0, "guid": guid, "event": "ping", "action": None, "copies": 1}

    played.rewrite(lambda lines: [told, *lines])

    assert played.audit().deliveries == before
    assert format_audit_failures(played) == ""


def test_audit_detects_logged_webhook_that_github_never_sent(played: PlayedStory) -> None:
    def silenced(lines: list[JournalLine]) -> list[JournalLine]:
        guid = next(line["guid"] for line in lines if line["type"] == "event")
        return [line for line in lines if line.get("guid") != guid]

    played.rewrite(silenced)

    assert "which nobody sent" in format_audit_failures(played)


def test_audit_detects_broken_hash_chain_after_entry_is_modified(played: PlayedStory) -> None:
    played.sql("UPDATE entries SET key = key || '!' WHERE kind = 'attempting'")

    assert "the chain of hashes is broken: entry" in format_audit_failures(played)


def test_audit_detects_broken_hash_chain_after_entry_is_deleted(played: PlayedStory) -> None:
    played.sql("DELETE FROM entries WHERE idx = 5")

    assert "the chain of hashes is broken: entry 5 is missing" in format_audit_failures(played)


def test_audit_detects_entry_dated_before_its_predecessor(played: PlayedStory) -> None:
    played.sql("UPDATE entries SET recorded_at = 0 WHERE idx = 5")

    assert "entry 5 was recorded before its predecessor" in format_audit_failures(played)


def test_audit_counts_action_never_logged_as_done_as_lost(played: PlayedStory) -> None:
    played.sql("DELETE FROM entries WHERE kind = 'done'")

    assert "was never done: it has no receipt" in format_audit_failures(played)
    assert played.audit().lost > 0


def test_audit_detects_received_event_without_decision(played: PlayedStory) -> None:
    played.sql("DELETE FROM entries WHERE idx = (SELECT max(idx) FROM entries WHERE kind='decided')")

    assert "was received and never decided" in format_audit_failures(played)


def test_audit_counts_parked_event_and_reports_its_reason(played: PlayedStory) -> None:
    parked = b'{"cause":"29:x","reason":"a rule raised"}'
    head = "SELECT max(idx) + 1, 1, 'parked', '29:x', 0, 9e12, 1, x'00', x'', ? FROM entries"
    played.sql(f"INSERT INTO entries {head}", parked)

    assert played.audit().parked == 1
    assert "29:x is parked: a rule raised" in format_audit_failures(played)


def test_audit_reports_a_bug_in_background_work_as_parked_and_not_as_lost(played: PlayedStory) -> None:
    failed = b'{"inbound":{"kind":"work-failed","data":{"reason":"KeyError while writing","item":null,"repo":null}}}'
    head = "SELECT max(idx) + 1, 1, 'received', 'failed:1', 0, 9e12, 1, x'00', x'', ? FROM entries"
    played.sql(f"INSERT INTO entries {head}", failed)

    assert played.audit().lost == 0
    assert "failed:1 is parked: KeyError while writing" in format_audit_failures(played)


def test_audit_detects_link_whose_quoted_evidence_names_another_issue(played: PlayedStory) -> None:
    played.sql(
        "UPDATE entries SET payload = CAST(replace(CAST(payload AS TEXT), ?, ?) AS BLOB) WHERE kind = 'decided'",
        '"number":4}},"words"',
        '"number":5}},"words"',
    )

    assert "octo/docs#3 depends-on octo/docs#5 rests on 'Depends-On: #4'" in format_audit_failures(played)


def test_audit_rejects_file_that_is_not_a_ledger(played: PlayedStory) -> None:
    (played.folder / "ledger.sqlite").write_text("not a ledger, but long enough to look like a file")

    with pytest.raises(Misconfigured, match="cannot be audited"):
        played.audit()


WRONG: dict[str, dict[str, Any]] = {
    "link": {"from": "docs#3", "to": "docs#7"},
    "no-link": {"from": "docs#3", "to": "docs#4", "relation": "depends-on"},
    "native": {"from": "docs#4", "to": "docs#3", "relation": "sub-issue"},
    "no-native": {"from": "docs#4", "to": "docs#7", "relation": "blocked-by"},
    "comment": {"on": "docs#3", "count": 3},
    "no-comment": {"on": "docs#3"},
    "pinned": {"on": "docs#4"},
    "no-pinned": {"on": "docs#3"},
    "reply": {"to": "rumour"},
    "no-reply": {"to": "question"},
    "reaction": {"to": "question", "content": "heart"},
    "no-reaction": {"to": "question"},
    "edits": {"on": "docs#3", "at-most": 0},
    "state": {"of": "docs#7", "is": "closed"},
    "text": {"on": "docs#3", "contains": "Old plans"},
    "no-text": {"contains": "Chapter", "in": "public"},
}


@pytest.mark.parametrize("kind", WRONG)
def test_audit_reports_unmet_expectation_with_its_line_number(small: PlayedStory, kind: str) -> None:
    failures = small.audit(Expectation(kind, WRONG[kind], 77)).failures

    assert len(failures) == 1
    assert failures[0].startswith(f"line 77: expected {kind} ")


def test_each_expectation_kind_in_the_story_also_has_a_failing_test_case(small: PlayedStory) -> None:
    from_story = {expectation.kind for expectation in small.story.expect}

    assert from_story == WRONG.keys()


@pytest.mark.parametrize(
    ("kind", "fields"),
    [
        ("rumour", {}),
        ("no-comment", {"on": "nowhere#1"}),
        ("no-comment", {"on": "said"}),
        ("no-reply", {"to": "nobody"}),
    ],
)
def test_audit_rejects_expectation_with_unknown_kind_or_reference(
    small: PlayedStory, kind: str, fields: dict[str, Any]
) -> None:
    with pytest.raises(UserMistake, match="line 5"):
        small.audit(Expectation(kind, fields, 5))
