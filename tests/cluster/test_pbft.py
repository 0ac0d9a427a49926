"""The PBFT engine on real ledgers. Liars and faults are in ``tests/lab/simulation/``."""

import asyncio
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import pytest

from bot.consensus.pbft.options import Options
from bot.consensus.quorum import NodeId
from bot.log.outcome import Disputed, NotCommitted, OutcomeUnknown, Refused
from bot.log.reader import LedgerReader
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.payload import Erased
from bot.record.text import Place, make_salted_text
from bot.vocabulary import RepoId
from tests.cluster.meshes import until
from tests.cluster.pbft_group import CALM, NEVER, pbft_group

pytestmark = pytest.mark.anyio
TICKS = 20


def note(key: object = "key") -> list[Proposal]:
    return [Proposal("note", str(key), b"{}")]


async def refuse(origin: NodeId, batch: Sequence[Proposal]) -> str:
    return "it is false"


@pytest.mark.parametrize("size", [4, 7])
async def test_each_append_is_once_in_every_log(tmp_path: Path, size: int) -> None:
    async with pbft_group(tmp_path, size) as group:
        asked = [group.engines[nth % (size + 1)].append(note(nth)) for nth in range(40)]
        receipts = await asyncio.gather(*asked)
        await until(lambda: group.agree)

        keys = {one.entry.index: one.entry.key for one in group.ledgers[0].read()}
        assert keys == {one.index: str(nth) for nth, (one,) in enumerate(receipts)}


async def test_the_next_primary_goes_on_and_the_old_one_catches_up(tmp_path: Path) -> None:
    async with pbft_group(tmp_path) as group:
        await group.engines[0].append(note("before"))
        await group.stop(1)
        for nth in range(20):  # more than the window
            await group.engines[0].append(note(nth))
        old = group.start(1)
        await until(lambda: group.agree and old.member.view == 1)

        assert (old.fence, old.get_status().leader) == (None, "replica-2")
        assert group.engines[2].fence is not None


async def test_a_group_goes_on_after_all_have_stopped(tmp_path: Path) -> None:
    async with pbft_group(tmp_path) as group:
        for nth in range(6):
            await group.engines[2].append(note(nth))
    async with pbft_group(tmp_path) as group:
        (receipt,) = await group.engines[3].append(note("after"))

        assert receipt.index == 7


async def test_what_an_honest_replica_must_have_refused_is_disputed(tmp_path: Path) -> None:
    async with pbft_group(tmp_path) as group:
        for node in (2, 3, 4):
            group.engines[node].set_request_check(refuse)

        with pytest.raises(Disputed, match="it is false"):
            await group.engines[1].append(note())
        assert {one.get_head().index for one in group.ledgers.values()} == {0}


async def test_one_replica_that_refuses_changes_nothing(tmp_path: Path) -> None:
    async with pbft_group(tmp_path) as group:
        group.engines[1].set_request_check(refuse)
        await group.stop(4)

        (receipt,) = await group.engines[0].append(note())

        assert (receipt.index, group.engines[1].member.view) == (1, 0)


async def test_a_primary_with_a_wrong_clock_is_replaced(tmp_path: Path) -> None:
    pace = replace(CALM, options=Options(timeout=TICKS))
    async with pbft_group(tmp_path, pace=pace) as group:
        await group.stop(*group.engines)
        for node in range(5):
            group.start(node, now=1_000 + 3_600_000 * (node == 1))

        await group.engines[0].append(note())

        assert group.ledgers[0].get_head().recorded_at == 1_000


async def test_an_erased_text_is_in_no_file_and_a_late_replica_does_without(tmp_path: Path) -> None:
    place = Place(RepoId(1), 2)
    secret, kept = (
        make_salted_text("a pasted password", b"s" * 16, place),
        make_salted_text("kept", b"k" * 16, place),
    )
    async with pbft_group(tmp_path) as group:
        await group.stop(4)
        await group.engines[0].append([Proposal("note", "key", b"{}", (secret, kept))])
        await group.engines[0].append([codec.encode(Erased((secret.id,), "asked"), "key")])
        await until(lambda: group.agree)
        group.start(4)
        await until(lambda: group.agree)

        assert group.ledgers[4].get_texts([secret.id, kept.id]) == {kept.id: "kept"}
        assert [one for one in tmp_path.iterdir() if b"pasted" in one.read_bytes()] == []  # noqa: ASYNC240


async def test_a_copy_of_a_webhook_brings_back_no_erased_text(tmp_path: Path) -> None:
    secret = make_salted_text("a pasted password", b"s" * 16)
    webhook = [Proposal("received", "delivery", b"{}", (secret,))]
    async with pbft_group(tmp_path) as group:
        first = await asyncio.gather(*(group.engines[node].append(webhook) for node in (1, 2)))
        await group.engines[0].append([codec.encode(Erased((secret.id,), "asked"), "key")])

        again = await group.engines[2].append(webhook)

        assert [again, again] == first
        assert (group.ledgers[2].get_head().index, group.ledgers[2].get_text(secret.id)) == (
            2,
            None,
        )


async def test_a_new_executor_ends_the_term_of_the_one_before(tmp_path: Path) -> None:
    async with pbft_group(tmp_path) as group:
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


async def test_an_executor_with_a_new_disk_gets_the_log_and_a_new_term(tmp_path: Path) -> None:
    pace = replace(CALM, options=Options(timeout=NEVER, checkpoint=2, lifetime=4))
    async with pbft_group(tmp_path, pace=pace) as group:
        first = await group.engines[0].claim_leadership()
        for nth in range(10):
            await group.engines[1].append(note(nth))
        await group.stop(0)
        (tmp_path / "0.sqlite").unlink()

        second = await group.start(0, now=2_000).claim_leadership()

        assert (second.term, group.ledgers[0].get_head().index) == (first.term + 1, 12)


async def test_without_a_quorum_the_outcome_is_unknown(tmp_path: Path) -> None:
    async with pbft_group(tmp_path, pace=replace(CALM, timeout=0.05)) as group:
        await group.stop(3, 4)

        with pytest.raises(OutcomeUnknown):
            await group.engines[1].append(note())
        with pytest.raises(NotCommitted):
            await group.engines[1].fetch_read_index()


async def test_a_request_beyond_the_limit_is_refused(tmp_path: Path) -> None:
    large = make_salted_text("x" * CALM.options.batch_size, b"s" * 16)
    async with pbft_group(tmp_path) as group:
        with pytest.raises(Refused, match="at most with PBFT"):
            await group.engines[1].append([Proposal("note", "key", b"{}", (large,))])


async def test_a_backup_has_the_entries_and_no_votes(tmp_path: Path) -> None:
    async with pbft_group(tmp_path) as group:
        await group.engines[0].append(note())
        group.ledgers[0].copy_to(tmp_path / "backup")

    with LedgerReader(tmp_path / "backup") as backup:
        assert backup.verify().checked == 1
    assert b"records" not in (tmp_path / "backup").read_bytes()
