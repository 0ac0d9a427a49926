"""Replays etcd/raft's interaction tests, and checks that our Raft sends the same messages in the same order."""

import pytest

from bot.consensus.raft.invariants import INVARIANTS
from tests.consensus.datadriven import find_case_folder, read_cases
from tests.consensus.transcript import TranscriptRunner, normalize_transcript

pytestmark = pytest.mark.slow


def test_raft_core_reproduces_etcd_raft_interaction_transcripts(monkeypatch: pytest.MonkeyPatch) -> None:
    # these nodes start with a log of term 1 and the promise of term 0, which no node of ours can come to
    monkeypatch.delitem(INVARIANTS, "the term is not below its last entry's")
    lines = count = files = 0
    for file in sorted(find_case_folder("interaction").glob("*.txt")):
        group = TranscriptRunner()
        files += 1
        for case in read_cases(file):
            got = normalize_transcript("\n".join(group.run(case)).split("\n"))
            wanted = normalize_transcript(case.expected)
            assert got == wanted, case.where
            count += 1
            lines += len(wanted)

    print(f"{files} transcripts agree: {count} commands, {lines} lines")
    assert files == 10
    assert count == 177
    assert lines == 385
