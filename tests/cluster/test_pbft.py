"""Tests the PBFT engine on real ledgers. Byzantine members and injected faults are tested in
``tests/lab/simulation/``.
"""

import asyncio
from collections.abc import Sequence
from copy import replace
from pathlib import Path

import pytest

from bot.basics.vocabulary import RepoId
from bot.consensus.pbft.options import Options
from bot.consensus.quorum import NodeId
from bot.log.errors import Disputed, NotCommitted, OutcomeUnknown, Refused
from bot.log.reader import LedgerReader
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.payload import TextsErased
from bot.record.text import Place, make_salted_text
from tests.cluster.meshes import until
from tests.cluster.pbft_group import NEVER, PACE_WITHOUT_TIMEOUTS, open_pbft_group

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
TICKS = 20


def make_note_batch(key: object = "key") -> list[Proposal]:
    return [Proposal("note", str(key), b"{}")]


async def refuse(origin: NodeId, batch: Sequence[Proposal]) -> str:
    return "it is false"


@pytest.mark.parametrize("size", [4, 7])
async def test_concurrent_appends_appear_exactly_once_in_every_ledger(tmp_path: Path, size: int) -> None:
    async with open_pbft_group(tmp_path, size) as group:
        asked = [group.engines[nth % (size + 1)].append(make_note_batch(nth)) for nth in range(40)]
        receipts = await asyncio.gather(*asked)
        await until(lambda: group.ledgers_agree)

        keys = {row.entry.index: row.entry.key for row in group.ledgers[0].read()}
        assert keys == {receipt.index: str(nth) for nth, (receipt,) in enumerate(receipts)}


async def test_next_primary_takes_over_and_restarted_old_primary_catches_up(tmp_path: Path) -> None:
    async with open_pbft_group(tmp_path) as group:
        await group.engines[0].append(make_note_batch("before"))
        await group.stop(1)
        for nth in range(20):  # more than the window
            await group.engines[0].append(make_note_batch(nth))
        old = group.start(1)
        await until(lambda: group.ledgers_agree and old.member.view == 1)

        assert (old.fence, old.get_status().leader) == (None, "replica-2")
        assert group.engines[2].fence is not None


async def test_group_continues_its_log_after_all_members_restart(tmp_path: Path) -> None:
    async with open_pbft_group(tmp_path) as group:
        for nth in range(6):
            await group.engines[2].append(make_note_batch(nth))
    async with open_pbft_group(tmp_path) as group:
        (receipt,) = await group.engines[3].append(make_note_batch("after"))

        assert receipt.index == 7


async def test_request_refused_by_most_replicas_raises_disputed_and_is_not_logged(tmp_path: Path) -> None:
    async with open_pbft_group(tmp_path) as group:
        for node in (2, 3, 4):
            group.engines[node].set_request_check(refuse)

        with pytest.raises(Disputed, match="it is false"):
            await group.engines[1].append(make_note_batch())
        assert {ledger.get_head().index for ledger in group.ledgers.values()} == {0}


async def test_request_refused_by_only_one_replica_commits_without_view_change(tmp_path: Path) -> None:
    async with open_pbft_group(tmp_path) as group:
        group.engines[1].set_request_check(refuse)
        await group.stop(4)

        (receipt,) = await group.engines[0].append(make_note_batch())

        assert (receipt.index, group.engines[1].member.view) == (1, 0)


async def test_a_primary_with_a_wrong_clock_is_replaced(tmp_path: Path) -> None:
    pace = replace(PACE_WITHOUT_TIMEOUTS, options=Options(timeout=TICKS))
    async with open_pbft_group(tmp_path, pace=pace) as group:
        await group.stop(*group.engines)
        for node in range(5):
            group.start(node, now=1_000 + 3_600_000 * (node == 1))

        await group.engines[0].append(make_note_batch())

        assert group.ledgers[0].get_head().recorded_at == 1_000


async def test_erased_text_is_in_no_file_and_lagging_replica_catches_up_without_the_text(tmp_path: Path) -> None:
    place = Place(RepoId(1), 2)
    secret, kept = (make_salted_text("a pasted password", b"s" * 16, place), make_salted_text("kept", b"k" * 16, place))
    async with open_pbft_group(tmp_path) as group:
        await group.stop(4)
        await group.engines[0].append([Proposal("note", "key", b"{}", (secret, kept))])
        await group.engines[0].append([codec.encode_as_proposal(TextsErased((secret.id,), "asked"), "key")])
        await until(lambda: group.ledgers_agree)
        group.start(4)
        await until(lambda: group.ledgers_agree)

        assert group.ledgers[4].get_texts([secret.id, kept.id]) == {kept.id: "kept"}
        assert [file for file in tmp_path.iterdir() if b"pasted" in file.read_bytes()] == []  # noqa: ASYNC240


async def test_duplicate_webhook_does_not_restore_erased_text(tmp_path: Path) -> None:
    secret = make_salted_text("a pasted password", b"s" * 16)
    webhook = [Proposal("received", "delivery", b"{}", (secret,))]
    async with open_pbft_group(tmp_path) as group:
        first = await asyncio.gather(*(group.engines[node].append(webhook) for node in (1, 2)))
        await group.engines[0].append([codec.encode_as_proposal(TextsErased((secret.id,), "asked"), "key")])

        again = await group.engines[2].append(webhook)

        assert [again, again] == first
        assert (group.ledgers[2].get_head().index, group.ledgers[2].get_text(secret.id)) == (2, None)


async def test_new_executor_claim_invalidates_the_previous_term(tmp_path: Path) -> None:
    async with open_pbft_group(tmp_path) as group:
        executor = group.engines[0]
        old, new = await executor.claim_leadership(), await executor.claim_leadership()

        await executor.confirm_leadership(new)
        with pytest.raises(NotCommitted):
            await executor.confirm_leadership(old)
        with pytest.raises(NotCommitted):
            await executor.append([Proposal("note", "late", b"{}", term=old.term)])
        with pytest.raises(NotCommitted, match="only the executor"):
            await group.engines[1].claim_leadership()
        assert group.ledgers[0].find_entries_by_key("late") == ()


async def test_executor_with_empty_disk_recovers_the_log_and_starts_a_new_term(tmp_path: Path) -> None:
    pace = replace(PACE_WITHOUT_TIMEOUTS, options=Options(timeout=NEVER, checkpoint=2, lifetime=4))
    async with open_pbft_group(tmp_path, pace=pace) as group:
        first = await group.engines[0].claim_leadership()
        for nth in range(10):
            await group.engines[1].append(make_note_batch(nth))
        await group.stop(0)
        (tmp_path / "0.sqlite").unlink()

        second = await group.start(0, now=2_000).claim_leadership()

        assert (second.term, group.ledgers[0].get_head().index) == (first.term + 1, 12)


async def test_append_without_a_quorum_raises_outcome_unknown(tmp_path: Path) -> None:
    async with open_pbft_group(tmp_path, pace=replace(PACE_WITHOUT_TIMEOUTS, timeout=0.05)) as group:
        await group.stop(3, 4)

        with pytest.raises(OutcomeUnknown):
            await group.engines[1].append(make_note_batch())
        with pytest.raises(NotCommitted):
            await group.engines[1].fetch_read_index()


async def test_request_over_the_batch_size_limit_is_refused(tmp_path: Path) -> None:
    large = make_salted_text("x" * PACE_WITHOUT_TIMEOUTS.options.batch_size, b"s" * 16)
    async with open_pbft_group(tmp_path) as group:
        with pytest.raises(Refused, match="at most with PBFT"):
            await group.engines[1].append([Proposal("note", "key", b"{}", (large,))])


async def test_ledger_backup_contains_entries_but_no_pbft_votes(tmp_path: Path) -> None:
    async with open_pbft_group(tmp_path) as group:
        await group.engines[0].append(make_note_batch())
        group.ledgers[0].copy_to(tmp_path / "backup")

    with LedgerReader(tmp_path / "backup") as backup:
        assert backup.verify().checked == 1
    assert b"records" not in (tmp_path / "backup").read_bytes()
