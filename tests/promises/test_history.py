"""The contract of ``History``, tested on both implementations: the SQLite ledger and the in-memory log."""

import json
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path
from struct import pack

import pytest

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import CommentId, Index, Instant, IssueId, ReplicaId, RepoId, StateHash, Term, TextId
from bot.log.history import DEDUPLICATION_WINDOW_MS, Change, History, LogCheck, LogSlot, LogTip, StoredSnapshot, Vote
from bot.log.jsonl_export import verify_export
from bot.log.ledger import Ledger
from bot.log.memory import MemoryHistory
from bot.record.entry import CommittedEntry, Entry
from bot.record.text import Place, Text, make_salted_text

HELLO = make_salted_text("hello \ud83d", b"s" * 16)


def erases(entry: Entry) -> list[TextId]:
    """In these logs the payload of such an entry lists the ids."""
    return [TextId(name) for name in entry.payload.decode().split()] if entry.kind == "erased" else []


@pytest.fixture(params=["memory", "sqlite"])
def history(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[History]:
    once = {"received"}
    opened: History = (
        MemoryHistory(once, erases) if request.param == "memory" else Ledger(tmp_path / "l", once, erases=erases)
    )
    yield opened
    opened.close()


def slot(index: int, at: int = 0, *texts: Text, kind: str = "received", key: str = "") -> LogSlot:
    key = key or f"key {index}"
    return LogSlot(Index(index), Term(1), kind, key, b"payload %d" % index, Instant(at), texts)


def erased(index: int, *texts: Text) -> LogSlot:
    payload = " ".join(text.id for text in texts).encode()
    return LogSlot(Index(index), Term(1), "erased", "erased", payload, Instant(0))


def commit(history: History, *slots: LogSlot) -> tuple[CommittedEntry, ...]:
    return history.write(Change(slots=slots, commit_to=slots[-1].index))


def test_committed_entries_are_read_back_in_order(history: History) -> None:
    written = commit(history, *(slot(index) for index in range(1, 600)))
    assert tuple(history.read()) == written
    assert tuple(history.read(Index(100), 300)) == written[100:400]
    assert history.read_page(Index(598)) == written[598:]
    assert history.read_page(Index(599)) == ()
    assert history.get_entry(Index(7)) == written[6]
    assert history.get_entry(Index(0)) is history.get_entry(Index(600)) is None


def test_uncommitted_entries_are_invisible_and_can_be_truncated_and_replaced(history: History) -> None:
    commit(history, slot(1))
    history.write(Change(slots=[slot(2, 0, HELLO), slot(3)]))
    assert history.get_tip() == LogTip(Index(3), Term(1))
    assert [done.entry.index for done in history.read()] == [1]
    assert history.get_entry(Index(2)) is None
    assert history.find_entries_by_key("key 2") == ()
    history.write(Change(cut_after=Index(1)))
    assert history.get_tip() == LogTip(Index(1), Term(1))
    assert history.get_text(HELLO.id) is None
    (anew,) = commit(history, slot(2, key="other"))
    assert anew.entry.key == "other"
    assert history.verify().is_valid


def test_one_write_can_truncate_append_and_commit(history: History) -> None:
    commit(history, slot(1))
    history.write(Change(slots=[slot(2), slot(3)]))
    step = Change(cut_after=Index(2), slots=[slot(3, key="b"), slot(4)], commit_to=Index(3))
    assert [done.entry.key for done in history.write(step)] == ["key 2", "b"]
    assert history.get_head().index == 3
    assert history.get_tip().index == 4
    assert history.verify().is_valid


@pytest.mark.parametrize(
    "change",
    [
        Change(cut_after=Index(1)),
        Change(cut_after=Index(4)),
        Change(slots=[slot(5)]),
        Change(slots=[slot(4), slot(6)]),
        Change(commit_to=Index(1)),
        Change(commit_to=Index(4)),
        Change(vote=Vote(Term(6), None)),
    ],
    ids=str,
)
def test_write_violating_log_invariants_raises_and_changes_nothing(history: History, change: Change) -> None:
    commit(history, slot(1), slot(2))
    history.write(Change(vote=Vote(Term(7), ReplicaId("a")), slots=[slot(3)]))
    before = history.get_head(), history.get_tip(), history.get_vote(), tuple(history.read())
    with pytest.raises(BrokenInvariant):
        history.write(change)
    assert (history.get_head(), history.get_tip(), history.get_vote(), tuple(history.read())) == before


def test_entry_timestamps_never_decrease(history: History) -> None:
    commit(history, slot(1, 50))
    history.write(Change(slots=[slot(2, 20)]))
    history.write(Change(slots=[slot(3, 70)], commit_to=Index(3)))
    assert [done.entry.recorded_at for done in history.read()] == [50, 50, 70]


def test_lookup_by_time_returns_last_log_index_at_that_time(history: History) -> None:
    commit(history, slot(1, 10), slot(2, 10), slot(3, 30))
    assert [history.find_index_at_time(Instant(time)) for time in (9, 10, 29, 30, 99)] == [0, 2, 2, 3, 3]


def test_repeated_key_is_a_duplicate_until_retention_expires_in_log_time(history: History) -> None:
    times = [5, 6, DEDUPLICATION_WINDOW_MS + 4, DEDUPLICATION_WINDOW_MS + 5, DEDUPLICATION_WINDOW_MS + 6]
    slots = [slot(nth, time, key="k") for nth, time in enumerate(times, 1)]
    alone = [commit(history, next_slot)[0].first for next_slot in slots]
    assert alone == [True, False, False, True, False]
    assert [done.first for done in history.read()] == alone


def test_repeated_key_within_one_commit_is_a_duplicate(history: History) -> None:
    history.write(Change(slots=[slot(1, key="k")]))
    done = history.write(Change(slots=[slot(2, key="k"), slot(3, key="k")], commit_to=Index(3)))
    assert [committed.first for committed in done] == [True, False, False]


def test_duplicate_detection_is_per_entry_kind_and_only_for_configured_kinds(history: History) -> None:
    done = commit(history, slot(1, key="k"), slot(2, kind="x", key="k"), slot(3, kind="x", key="k"))
    assert all(committed.first for committed in done)


def test_key_of_truncated_entry_does_not_count_as_duplicate(history: History) -> None:
    history.write(Change(slots=[slot(1, key="k")]))
    (done,) = history.write(Change(cut_after=Index(0), slots=[slot(1, key="k")], commit_to=Index(1)))
    assert done.first


def test_lookup_by_key_returns_all_log_entries_with_that_key(history: History) -> None:
    commit(history, slot(1, key="k"), slot(2), slot(3, kind="decided", key="k"))
    assert [done.entry.index for done in history.find_entries_by_key("k")] == [1, 3]


def test_hash_chain_matches_documented_format(history: History) -> None:
    (done,) = commit(history, slot(1, 1234, kind="é", key="clé"))
    fixed = pack(">QQqBIII", 1, 1, 1234, True, 2, 4, len(done.entry.payload))
    text = bytes(32) + fixed + "éclé".encode() + done.entry.payload
    assert history.get_head().hash == sha256(text).digest()


def test_written_election_vote_is_read_back(history: History) -> None:
    assert history.get_vote() == Vote(Term(0), None)
    history.write(Change(vote=Vote(Term(3), ReplicaId("b"))))
    assert history.get_vote() == Vote(Term(3), ReplicaId("b"))


def test_committed_erasure_removes_text_without_breaking_hash_chain(history: History) -> None:
    other = make_salted_text("other", b"t" * 16)
    commit(history, slot(1, 0, HELLO, other))
    assert history.get_text(HELLO.id) == HELLO.content
    history.write(Change(slots=[erased(2, HELLO, HELLO)]))
    assert history.get_text(HELLO.id) == HELLO.content, "nothing is agreed yet"
    history.write(Change(commit_to=Index(2)))
    assert history.get_texts([HELLO.id, other.id]) == {other.id: "other"}
    assert history.verify() == LogCheck(2)
    assert history.slots(Index(0)) == (slot(1, 0, other), erased(2, HELLO, HELLO))


def test_text_added_and_erased_in_one_commit_is_erased(history: History) -> None:
    commit(history, slot(1, 0, HELLO), erased(2, HELLO))
    assert history.get_text(HELLO.id) is None
    assert history.verify().is_valid


def test_truncated_erasure_entry_erases_no_text(history: History) -> None:
    commit(history, slot(1, 0, HELLO))
    history.write(Change(slots=[erased(2, HELLO)]))
    history.write(Change(cut_after=Index(1), slots=[slot(2)], commit_to=Index(2)))
    assert history.get_text(HELLO.id) == HELLO.content


def test_texts_are_found_by_repository_issue_and_comment(history: History) -> None:
    def text(*where: int) -> Text:
        repo, number, comment = where
        return make_salted_text(str(where), bytes((*where, *b"salt")), Place(RepoId(repo), number, CommentId(comment)))

    title, first_comment, other, next_door, elsewhere = (
        *(text(1, 29, 0), text(1, 29, 5), text(1, 29, 6)),
        *(text(1, 30, 5), text(2, 29, 5)),
    )
    commit(history, slot(1, 0, title, first_comment, HELLO), slot(2, 0, next_door, elsewhere), slot(3, 0, other))

    def at(place: Place, upto: int = 3, limit: int = 9) -> set[TextId]:
        return set(history.find_texts_at_place(place, Index(upto), limit))

    repo = RepoId(1)
    assert at(Place(repo, 29, CommentId(5))) == {first_comment.id}
    assert at(Place(repo, 29)) == {title.id, first_comment.id, other.id}
    assert at(Place(repo)) == {title.id, first_comment.id, other.id, next_door.id}
    assert at(Place(repo, 29), upto=2) == {title.id, first_comment.id}
    assert len(at(Place(repo), limit=2)) == 2
    assert at(Place(repo, 31)) == set()
    assert history.find_stored_comments(IssueId(repo, 29)) == {5, 6}
    assert history.slots(Index(1), 1) == (slot(2, 0, next_door, elsewhere),)


def test_texts_are_found_by_case_insensitive_literal_substring(history: History) -> None:
    contents = ("Uses A_b#1", "Uses Axb#1 100%", "\ud800 a_B")
    named, other, odd = (make_salted_text(text, bytes((nth, *b"salt"))) for nth, text in enumerate(contents))
    commit(history, slot(1, 0, named), slot(2, 0, other), slot(3, 0, odd))

    def holding(*words: str, after: int = 0, upto: int = 3) -> list[TextId]:
        return [text for text, _ in history.search_texts(words, Index(after), Index(upto))]

    assert history.search_texts(["a_b"], Index(0), Index(3)) == ((named.id, 1), (odd.id, 3))
    assert holding("a_b", "100%") == [named.id, other.id, odd.id]
    assert holding("uses", after=1) == [other.id]
    assert holding("a_b", upto=2) == [named.id]
    assert holding() == holding("!") == []


def test_entries_for_replication_are_read_back_unchanged_including_uncommitted(history: History) -> None:
    slots = (slot(1, 5, HELLO), slot(2, 3), slot(3, 9, make_salted_text("x", b"1" * 16)))
    commit(history, *slots[:2])
    history.write(Change(slots=slots[2:]))
    assert history.slots(Index(0)) == slots
    assert history.slots(Index(1), 1) == slots[1:2]


def test_verify_reports_text_that_does_not_match_its_digest(history: History) -> None:
    commit(history, slot(1), slot(2, 0, Text(HELLO.id, HELLO.salt, "other words")))
    verification = history.verify()
    assert verification.bad == 2
    assert HELLO.id in str(verification.reason)


def test_the_last_three_snapshots_are_kept(history: History) -> None:
    for index, version in [(1, 1), (2, 2), (3, 1), (4, 2)]:
        history.save_snapshot(StoredSnapshot(Index(index), version, StateHash(f"h{index}"), b"state"))
    assert history.get_latest_snapshot(1) == StoredSnapshot(Index(3), 1, StateHash("h3"), b"state")
    assert history.get_latest_snapshot(2) == StoredSnapshot(Index(4), 2, StateHash("h4"), b"state")
    history.save_snapshot(StoredSnapshot(Index(5), 2, StateHash("h5"), b"state"))
    history.save_snapshot(StoredSnapshot(Index(6), 2, StateHash("h6"), b"state"))
    assert history.get_latest_snapshot(1) is None


def test_log_export_is_reproducible_and_verifies(history: History) -> None:
    commit(history, slot(1, 5), slot(2, 6, HELLO), slot(3, 7, key="clé"))
    first_export: list[bytes] = []
    second_export: list[bytes] = []
    assert history.export(first_export.append) == 3
    commit(history, erased(4, HELLO))
    history.export(second_export.append)
    assert first_export == second_export[:3]
    assert verify_export(second_export) == history.verify()


@pytest.mark.parametrize("field", ["kind", "key", "payload", "recorded_at", "term", "first"])
def test_verifying_tampered_export_reports_first_bad_line(history: History, field: str) -> None:
    commit(history, slot(1), slot(2), slot(3))
    lines: list[bytes] = []
    history.export(lines.append)
    fields = json.loads(lines[1])
    other = {"kind": "x", "key": "x", "payload": "AAAA", "recorded_at": 9, "term": 2}
    fields[field] = other.get(field, False)
    lines[1] = json.dumps(fields).encode()
    assert verify_export(lines).bad == 2
    assert verify_export([lines[0], lines[2]]).bad == 2
    assert verify_export([lines[0], b"{"]).bad == 2
