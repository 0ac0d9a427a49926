"""The engine on a real etcd of three nodes. ``tests/promises/test_agreement.py`` has what all engines promise."""

import asyncio
from collections.abc import Awaitable, Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from bot.cluster.etcd import sweeper
from bot.cluster.etcd.batch import Batch
from bot.cluster.etcd.election import Election
from bot.cluster.etcd.founding import upload_log
from bot.cluster.etcd.gateway import TRANSACTION_PATH
from bot.cluster.etcd.keys import build_transaction, get_revision
from bot.cluster.etcd.layout import (
    ERASE_PREFIX,
    HEAD_KEY,
    LEADER_KEY,
    LOG_PREFIX,
    STAGED_PREFIX,
    TEXT_PREFIX,
    WINDOW_BATCHES,
    EtcdEntry,
)
from bot.cluster.etcd.mirror import BATCHES_PER_READ
from bot.cluster.etcd.sweeper import TextSweeper
from bot.errors import Misconfigured
from bot.log.history import Change, Vote
from bot.log.ledger import Ledger
from bot.log.outcome import NoLeader, NotCommitted, OutcomeUnknown, Refused, Stopped
from bot.log.port import Guarantees, ReplicaRole
from bot.log.solo import SoloLog
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.payload import Erased
from bot.record.text import Place, Text, make_salted_text
from bot.vocabulary import Index, Instant, ReplicaId, RepoId
from tests.cluster.etcd_group import LONG_TIMEOUTS, EtcdGroup, founded, keys_in, memory, said, until
from tests.cluster.etcd_servers import EtcdCluster
from tests.cluster.etcd_servers import etcd as etcd

Story = Callable[[EtcdGroup], Awaitable[None]]
EVERYTHING = b"POST"


@pytest.fixture(autouse=True)
def _short_pauses_and_long_waits(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sweeper, "SWEEP_INTERVAL_SECONDS", 0.05)
    monkeypatch.setattr("bot.cluster.etcd.gateway.RETRY_DELAY_SECONDS", 0.03)
    monkeypatch.setattr("bot.cluster.etcd.gateway.INITIAL_TIMEOUT_SECONDS", LONG_TIMEOUTS.timeout)
    monkeypatch.setattr("bot.cluster.etcd.election.RESIGN_TIMEOUT_SECONDS", LONG_TIMEOUTS.timeout)


def texts(count: int, size: int = 1) -> list[Text]:
    place = Place(RepoId(1), 2)
    return [make_salted_text(f"{n}\ud83d" + "x" * size, b"s" * 16, place) for n in range(count)]


def erasure(*gone: Text) -> list[Proposal]:
    return [codec.encode(Erased(tuple(text.id for text in gone), "asked"), "erase")]


def play(etcd: EtcdCluster, story: Story) -> None:
    async def whole() -> None:
        async with founded(etcd.address()) as group:
            await story(group)

    asyncio.run(whole())


async def calls_that_wait_share_a_transaction(group: EtcdGroup) -> None:
    leader = await group.leader()
    await asyncio.gather(*(leader.append(said(str(n))) for n in range(200)))
    assert len(await group.stored(LOG_PREFIX)) == 2
    assert leader.guarantees == Guarantees(True, replicas=2, tolerated_crashes=1, byzantine=False)


async def a_batch_whose_answer_is_lost_stands_once(group: EtcdGroup) -> None:
    relay, history = await group.relay(), memory()
    leader = await group.leader(history, relay=relay)
    relay.unanswered = group.put_of(HEAD_KEY)
    await leader.append(said("once"))
    await leader.append(said("next"))
    assert (relay.lost, keys_in(history)) == (1, ["once", "next"])


async def after_an_outage_the_unknown_is_committed_and_the_refused_is_not(group: EtcdGroup) -> None:
    relay, history = await group.relay(), memory()
    leader = await group.leader(history, relay=relay)
    leader._sender._timeout = 0.05
    relay.blocked = EVERYTHING
    with pytest.raises(OutcomeUnknown):
        await leader.append(said("unknown"))
    await until(lambda: "does not answer" in leader._gateway.retry_reason)
    with pytest.raises(NoLeader, match="does not answer"):
        await leader.append(said("refused"))
    leader._sender._timeout = LONG_TIMEOUTS.timeout
    relay.blocked = None
    await leader.append(said("next"))
    assert keys_in(history) == ["unknown", "next"]


async def a_replica_far_behind_catches_up_after_a_compaction(group: EtcdGroup) -> None:
    relay, ahead, behind = await group.relay(), memory(), memory()
    leader = await group.leader(ahead)
    follower = group.start(behind, relay=relay)
    await follower.fetch_read_index()
    relay.blocked = EVERYTHING
    late = asyncio.create_task(follower.append(said("late")))
    for n in range(BATCHES_PER_READ + WINDOW_BATCHES // 4):
        await leader.append(said(str(n)))
    newest = get_revision(
        await group.gateway.call(
            TRANSACTION_PATH, build_transaction([group.gateway.keys.build_get(HEAD_KEY)])
        )
    )
    await group.gateway.call("kv/compaction", {"revision": newest})
    relay.blocked = None
    await late
    await leader.fetch_read_index()
    assert behind.get_head() == ahead.get_head()
    assert keys_in(ahead).count("late") == 1


async def the_lead_is_handed_over_and_given_up_at_the_end(group: EtcdGroup) -> None:
    first = await group.leader()
    second, third = group.start(), group.start()
    seen = []
    first.on_leadership_change(lambda: seen.append((first.fence, first.get_status().committed)))
    third.on_leadership_change(lambda: seen.append((third.fence, third.get_status().committed)))
    first.transfer_leadership(third.get_status().replica)
    await until(lambda: third.fence)
    assert seen == [(None, 1), (third.fence, 2)]
    await second.fetch_read_index()
    assert second.get_status().leader == third.get_status().replica
    await third.close()
    await until(lambda: first.fence or second.fence)
    assert [await first.fetch_read_index(), await second.fetch_read_index()] == [3, 3]
    assert not (first.fence and second.fence)


async def a_leader_is_told_before_it_reads_the_next_term(group: EtcdGroup) -> None:
    first = await group.leader()
    seen = []
    first.on_leadership_change(lambda: seen.append((first.fence, first.get_status().committed)))
    await group.leader()
    assert await first.fetch_read_index() == 2
    assert seen == [(None, 1)]


async def a_restarted_leader_does_not_wait_for_its_old_lease(group: EtcdGroup) -> None:
    relay, history = await group.relay(), memory()
    history.write(Change(Vote(member=ReplicaId("replica-1"))))
    crashed = await group.leader(relay=relay)
    crashed._election._lease_id = 0
    relay.blocked = EVERYTHING
    await crashed.close()
    assert await group.stored(LEADER_KEY)
    again = group.start(history)
    await until(lambda: again.fence)


async def a_replaced_leader_is_not_confirmed(group: EtcdGroup) -> None:
    relay = await group.relay()
    old = group.start(relay=relay)
    fence = await old.claim_leadership()
    await old.confirm_leadership(fence)
    relay.blocked = b"min_mod_revision"  # it does not read the log any more
    await group.leader()
    with pytest.raises(NotCommitted):
        await old.confirm_leadership(fence)


async def an_answer_from_before_a_freeze_confirms_nothing(group: EtcdGroup) -> None:
    relay = await group.relay()
    leader = group.start(relay=relay)
    fence = await leader.claim_leadership()
    answered = []

    def freeze_once(request: bytes) -> None:
        if request.count(b"request_range") == 1:
            answered.append(request)

    relay.answering = freeze_once
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(
            "bot.cluster.etcd.election.time", lambda: 2 * LONG_TIMEOUTS.fresh * bool(answered)
        )
        await leader.confirm_leadership(fence)
    assert len(answered) >= 2


async def many_and_large_texts_arrive(group: EtcdGroup) -> None:
    leader, history = await group.leader(), memory()
    sent = [*texts(300), *texts(2, 2_200_000)]
    await leader.append(said("large", *sent))
    await group.start(history).fetch_read_index()
    assert list(history.slots(Index(1))[0].texts) == sent
    assert await group.stored(STAGED_PREFIX) == []
    with pytest.raises(Refused, match="too large for etcd"):
        await leader.append(said("k" * 1000) * 2000)


async def the_next_leader_deletes_erased_texts(group: EtcdGroup) -> None:
    relay, first, second = await group.relay(), memory(), memory()
    leader = await group.leader(first, relay=relay)
    kept, *gone = texts(150)
    await leader.append(said("texts", kept, *gone))
    await leader.append(said("sent"))
    relay.blocked = b"request_delete_range"
    await leader.append(erasure(*gone))
    await leader.close()
    assert len(await group.stored(TEXT_PREFIX)) == 150
    await group.leader()
    await group.emptied(ERASE_PREFIX)
    assert [one.key for one in await group.stored(TEXT_PREFIX)] == [f"text/{kept.id}/000"]
    await group.start(second).fetch_read_index()
    assert list(second.read())[:4] == list(first.read())
    assert second.get_texts(text.id for text in (kept, *gone)) == {kept.id: kept.content}


async def texts_without_their_batch_are_deleted_and_sent_again(group: EtcdGroup) -> None:
    relay, history, sent = await group.relay(), memory(), texts(150)
    writer = await group.leader(relay=relay)
    await writer.append(said("first", sent[0]))
    relay.blocked = group.put_of(HEAD_KEY)
    late = asyncio.create_task(writer.append(said("late", *sent)))
    await until(lambda: relay.lost)
    leader = await group.leader(pace=replace(LONG_TIMEOUTS, abandoned=0))
    await group.emptied(STAGED_PREFIX)
    left = await group.stored(TEXT_PREFIX)
    await leader.close()
    relay.blocked = None
    await late
    await group.start(history).fetch_read_index()
    assert (len(left), len(history.get_texts(text.id for text in sent))) == (1, 150)


async def a_replica_stops_when_etcd_loses_a_batch(group: EtcdGroup) -> None:
    leader = await group.leader()
    await leader.append(said("lost"))
    last = (await group.stored(LOG_PREFIX))[-1]
    await group.gateway.call(
        TRANSACTION_PATH, build_transaction([group.gateway.keys.build_delete(last.key)])
    )
    with pytest.raises((Stopped, OutcomeUnknown), match="lost or rolled back the log"):
        await leader.append(said("never"))
    with pytest.raises(Stopped, match="as a new group"):
        await anext(leader.follow_entries(Index(2)))
    with pytest.raises(Stopped, match="lost a part of the log"):
        await group.start().fetch_read_index()
    assert leader.get_status().role is ReplicaRole.STOPPED
    await until(lambda: leader.fence is None)
    assert len(await group.stored(LOG_PREFIX)) == 1


async def a_ledger_of_another_log_is_refused(group: EtcdGroup) -> None:
    history = memory()
    solo = SoloLog(history, ReplicaId("solo"), lambda: group.now)
    await solo.claim_leadership()
    await solo.close()
    with pytest.raises(Stopped, match="no copy of the log"):
        await group.start(history).fetch_read_index()
    with pytest.raises(Misconfigured, match="another log"):
        await upload_log(history, group.address)
    group.address = replace(group.address, group="unknown")
    with pytest.raises(Stopped, match="has no log under /ecos/unknown/"):
        await group.start().claim_leadership()


@pytest.mark.long
@pytest.mark.parametrize(
    "story",
    [
        calls_that_wait_share_a_transaction,
        a_batch_whose_answer_is_lost_stands_once,
        after_an_outage_the_unknown_is_committed_and_the_refused_is_not,
        a_replica_far_behind_catches_up_after_a_compaction,
        the_lead_is_handed_over_and_given_up_at_the_end,
        a_leader_is_told_before_it_reads_the_next_term,
        a_restarted_leader_does_not_wait_for_its_old_lease,
        a_replaced_leader_is_not_confirmed,
        an_answer_from_before_a_freeze_confirms_nothing,
        many_and_large_texts_arrive,
        the_next_leader_deletes_erased_texts,
        texts_without_their_batch_are_deleted_and_sent_again,
        a_replica_stops_when_etcd_loses_a_batch,
        a_ledger_of_another_log_is_refused,
    ],
)
def test_story(etcd: EtcdCluster, story: Story) -> None:
    play(etcd, story)


def test_a_solo_ledger_founds_a_group_whose_ledgers_run_alone(
    etcd: EtcdCluster, tmp_path: Path
) -> None:
    async def story(founder: Ledger, joiner: Ledger) -> None:
        clock = iter(range(10_000, 0, -1))
        solo = SoloLog(founder, ReplicaId("solo"), lambda: Instant(next(clock)))
        gone, *kept = texts(300)
        await solo.claim_leadership()
        await asyncio.gather(*(solo.append(said("again", text)) for text in (gone, *kept)))
        await solo.claim_leadership()
        await solo.append([*erasure(gone), *said("many", *texts(120, 2))])
        await solo.close()
        joiner.write(Change(Vote(member=ReplicaId("replica-9"), group="ours")))
        async with founded(etcd.address(), founder) as group:
            await upload_log(founder, group.address)
            leader = await group.leader(founder)
            for life in ("first", "second"):
                follower = group.start(joiner)
                await follower.append(said(life))
                await follower.close()
            await leader.fetch_read_index()
        assert joiner.get_head() == founder.get_head()
        assert joiner.get_texts(text.id for text in (gone, *kept)).keys() == {
            one.id for one in kept
        }
        assert (joiner.get_vote().member, joiner.get_vote().group) == ("replica-9", "ours")
        alone = SoloLog(joiner, ReplicaId("solo"), lambda: Instant(1))
        assert (await alone.claim_leadership()).term == 4
        await alone.close()
        assert joiner.verify().is_valid

    with (
        Ledger(tmp_path / "a", ["received"], erases=codec.list_erased_texts) as founder,
        Ledger(tmp_path / "b", ["received"], erases=codec.list_erased_texts) as joiner,
    ):
        asyncio.run(story(founder, joiner))


def test_a_leader_whose_ledger_fails_gives_up_the_lead(etcd: EtcdCluster, tmp_path: Path) -> None:
    async def story(group: EtcdGroup) -> None:
        leader, history = await group.leader(ledger), memory()
        other = group.start(history)
        ledger._record_fault(OSError("disk full"))
        with pytest.raises(OutcomeUnknown, match="disk full"):
            await leader.append(said("in etcd only"))
        await until(lambda: other.fence)
        assert keys_in(history) == ["in etcd only"]

    with Ledger(tmp_path / "ledger") as ledger:
        play(etcd, story)


@pytest.mark.long
def test_a_replica_whose_disk_hangs_neither_keeps_nor_takes_the_lead(
    etcd: EtcdCluster, tmp_path: Path
) -> None:
    async def story(group: EtcdGroup) -> None:
        leader = await group.leader(ledger, replace(LONG_TIMEOUTS, timeout=2))
        with ledger._write_lock:
            other = group.start()
            await other.append(said("not copied"))
            await until(lambda: other.fence)
            await other.close()
            await asyncio.sleep(1)
            assert (leader.fence, await group.stored(LEADER_KEY)) == (None, [])
        await until(lambda: leader.fence)

    with Ledger(tmp_path / "ledger") as ledger:
        play(etcd, story)


def without_condition(nth: int) -> Any:
    real = Batch.build_conditions
    return lambda *given: [one for n, one in enumerate(real(*given)) if n != nth]


async def trusting(self: Election, fence: object) -> None:
    if fence != self.fence:
        raise NotCommitted


async def forgetting(self: TextSweeper, listing: Any) -> None:
    await self._gateway.call(
        TRANSACTION_PATH, build_transaction([self._keys.build_delete(listing.key)])
    )


BUGS = {
    "no duplicate check": (
        (Batch, "conditions", without_condition(0)),
        a_batch_whose_answer_is_lost_stands_once,
    ),
    "appends to a damaged log": (
        (Batch, "conditions", without_condition(1)),
        a_replica_stops_when_etcd_loses_a_batch,
    ),
    "appends from far behind": (
        (Batch, "conditions", without_condition(2)),
        a_replica_far_behind_catches_up_after_a_compaction,
    ),
    "confirms without asking": (
        (Election, "confirm", trusting),
        a_replaced_leader_is_not_confirmed,
    ),
    "texts are not erased": ((EtcdEntry, "erases", ()), the_next_leader_deletes_erased_texts),
    "abandoned texts stay": (
        (TextSweeper, "_unstage", forgetting),
        texts_without_their_batch_are_deleted_and_sent_again,
    ),
}


@pytest.mark.long
@pytest.mark.parametrize("bug", BUGS)
def test_a_planted_bug_is_found(
    etcd: EtcdCluster, bug: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    planted, story = BUGS[bug]
    monkeypatch.setattr(*planted)
    monkeypatch.setattr("bot.cluster.etcd.mirror.POLL_INTERVAL_SECONDS", 3600)
    monkeypatch.setattr("bot.cluster.etcd.mirror.Mirror.heard", lambda *_: None)
    with pytest.raises((AssertionError, pytest.fail.Exception, OutcomeUnknown, Stopped)):
        play(etcd, story)


def test_the_work_of_a_former_leader_is_refused_and_webhooks_are_not(etcd: EtcdCluster) -> None:
    async def story(group: EtcdGroup) -> None:
        relay, history = await group.relay(), memory()
        old = await group.leader(history, relay=relay)
        own = [Proposal("done", "own", b"", term=old.get_status().term)]
        await old.append(own)
        relay.blocked = group.put_of(HEAD_KEY)
        late, webhook = (asyncio.create_task(old.append(one)) for one in (own, said("webhook")))
        await until(lambda: relay.lost)
        await group.leader()
        relay.blocked = None
        await webhook
        for refused in (late, old.append(own)):
            with pytest.raises(NoLeader, match="is over"):
                await refused
        assert (
            len(history.find_entries_by_key("own"))
            == len(history.find_entries_by_key("webhook"))
            == 1
        )

    play(etcd, story)
